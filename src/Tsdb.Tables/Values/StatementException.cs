using Tsdb.Model.Errors;

namespace Tsdb.Tables.Values;

/// <summary>A statement is well-formed but cannot be executed. The message becomes the error of its result.</summary>
internal sealed class StatementException(string message) : TsdbException(message)
{
    /// <summary>True if the statement names a database that does not exist.</summary>
    public bool IsDatabaseMissing { get; init; }
}
