using Tsdb.Model.Errors;

namespace Tsdb.Query.Errors;

/// <summary>A valid query cannot be evaluated on this data, for example because vector matching is ambiguous. Messages match those of Prometheus.</summary>
public sealed class QueryExecutionException : TsdbException
{
    /// <summary>Initializes the exception. The message uses Prometheus' wording where one exists.</summary>
    public QueryExecutionException(string message)
        : base(message)
    {
    }
}
