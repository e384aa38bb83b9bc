using Tsdb.Model.Errors;

namespace Tsdb.Query.Errors;

/// <summary>A query exceeded its timeout.</summary>
public sealed class QueryTimeoutException : TsdbException
{
    /// <summary>Reports the limit that was exceeded.</summary>
    public QueryTimeoutException(TimeSpan timeout)
        : base($"query timed out in expression evaluation: it ran longer than {timeout.TotalSeconds:0.###} s (setting {LimitNames.Timeout}).") =>
        Timeout = timeout;

    /// <summary>How long the query was allowed to run.</summary>
    public TimeSpan Timeout { get; }
}
