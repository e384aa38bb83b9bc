using System.Runtime.CompilerServices;
using Tsdb.Query;
using Tsdb.Query.Results;

namespace Tsdb.Embedded;

/// <summary>Live queries of a <see cref="TimeSeriesDatabase"/>.</summary>
public static class WatchExtensions
{
    /// <summary>Evaluates a PromQL expression now, and again at each step from now on, for as long as it is enumerated.</summary>
    /// <remarks>Results are not queued: each is evaluated on demand, so a slow consumer gets the latest. A query exception ends the enumeration.</remarks>
    /// <param name="database">The database.</param>
    /// <param name="query">The expression.</param>
    /// <param name="step">The interval between results, from 1 ms to 1 day.</param>
    /// <param name="parameters">Lookback, timeout and limit of each evaluation; null for the defaults.</param>
    /// <param name="time">The clock; null for the system's.</param>
    /// <param name="cancellationToken">Ends the enumeration with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>Results that belong to the enumeration: each is disposed when the next is requested, so copy the points to keep them.</returns>
    public static IAsyncEnumerable<QueryResult> WatchAsync(
        this TimeSeriesDatabase database,
        string query,
        TimeSpan step,
        QueryParameters? parameters = null,
        TimeProvider? time = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        ArgumentNullException.ThrowIfNull(query);
        ApiArguments.CheckWatchStep(step);
        return StepsAsync(time ?? TimeProvider.System, cancellationToken);

        async IAsyncEnumerable<QueryResult> StepsAsync(TimeProvider clock, [EnumeratorCancellation] CancellationToken stop)
        {
            using var timer = new PeriodicTimer(step, clock); // missed ticks are coalesced
            do
            {
                using QueryResult result = await database.QueryAsync(query, clock.GetUtcNow(), parameters, stop).ConfigureAwait(false);
                yield return result;
            }
            while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false));
        }
    }
}
