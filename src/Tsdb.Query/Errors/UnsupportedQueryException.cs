using Tsdb.Model.Errors;

namespace Tsdb.Query.Errors;

/// <summary>The query is valid PromQL but uses a feature or data type that this version does not support.</summary>
public sealed class UnsupportedQueryException : TsdbException
{
    /// <summary>Initializes the exception with a message that names the unsupported feature.</summary>
    public UnsupportedQueryException(string message)
        : base(message)
    {
    }
}
