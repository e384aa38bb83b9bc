using Tsdb.Query;
using Tsdb.Query.Results;

namespace Tsdb.Rules.Evaluation;

/// <summary>One admission by the host. The queries and templates that run in it share a thread, a timeout and a memory budget.</summary>
/// <param name="evaluate">Evaluates an instant query at a time in milliseconds.</param>
/// <param name="parameters">The parameters of all queries.</param>
/// <param name="stop">Canceled at the timeout, by an administrator, or by the caller.</param>
internal sealed class QuerySlot(
    Func<string, long, QueryParameters, CancellationToken, QueryResult> evaluate, QueryParameters parameters, CancellationToken stop)
{
    /// <summary>The parameters that a host starts from.</summary>
    public static QueryParameters Recurring { get; } = new() { IsRecurring = true };

    public CancellationToken Stop => stop;

    /// <summary>Evaluates an instant query, optionally with another lookback delta. The caller disposes the result.</summary>
    public QueryResult Query(string query, long atMs, TimeSpan? lookback = null) =>
        evaluate(query, atMs, lookback is null ? parameters : parameters with { Lookback = lookback }, stop);

    /// <summary>Lets the host throttle or stop work other than queries.</summary>
    public void GiveWay()
    {
        stop.ThrowIfCancellationRequested();
        parameters.GiveWay?.Invoke(stop);
    }
}
