using System.Diagnostics.CodeAnalysis;
using System.Threading.RateLimiting;
using Tsdb.Model.Errors;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Limits concurrent exports, or the concurrent queries of one tenant, with a bounded FIFO queue. Safe for concurrent use.</summary>
/// <param name="count">The concurrency limit.</param>
/// <param name="queueLength">The maximum number of queued queries.</param>
/// <param name="rejection">The error message for a full queue.</param>
/// <param name="time">The clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "Disposal only fails queued queries, and those of a limiter that was replaced must still run.")]
internal sealed class QueryLimiter(int count, int queueLength, string rejection, TimeProvider time)
{
    private const double ShortShare = 0.25; // of a core for each slot, as long queries are guaranteed

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1); // a dashboard's panels arrive together and finish within this time

    private readonly ConcurrencyLimiter _slots = new(new ConcurrencyLimiterOptions { PermitLimit = count, QueueLimit = int.MaxValue });
    private readonly Lock _gate = new(); // guards changes of _paidUntilTicks
    private readonly long _created = time.GetTimestamp();
    private long _paidUntilTicks = long.MinValue; // since _created
    private int _queued; // the queries that count towards the queue length
    private long _lastWithoutWaiting = time.GetTimestamp();

    /// <summary>The concurrency limit.</summary>
    public int Count => count;

    /// <summary>True if the demand exceeds the limit for longer than a burst: every query has been queued, or short ones have used up their share.</summary>
    public bool IsOverrun => time.GetElapsedTime(Volatile.Read(ref _lastWithoutWaiting)) > Burst || Interlocked.Read(ref _paidUntilTicks) > NowTicks;

    private long NowTicks => time.GetElapsedTime(_created).Ticks;

    /// <summary>Counts the time of a short query. A flood of those never queues here, because the few threads that read requests also run them.</summary>
    public void Charge(TimeSpan elapsed)
    {
        double cores = ShortShare * Math.Min(count, Environment.ProcessorCount);
        lock (_gate)
        {
            long earliestTicks = NowTicks - (Burst / cores).Ticks;
            Interlocked.Exchange(ref _paidUntilTicks, Math.Max(_paidUntilTicks, earliestTicks) + (elapsed / cores).Ticks);
        }
    }

    /// <summary>Waits for a slot. Disposing the slot releases it.</summary>
    /// <exception cref="UnavailableException">The queue is full.</exception>
    public ValueTask<IDisposable> AcquireAsync(CancellationToken stop) => AcquireAsync(isNeverRejected: false, stop);

    /// <summary>Like the other overload. A query that is never rejected waits in order, but is not included in the queue length.</summary>
    public async ValueTask<IDisposable> AcquireAsync(bool isNeverRejected, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (_slots.AttemptAcquire() is { IsAcquired: true } free)
        {
            Volatile.Write(ref _lastWithoutWaiting, time.GetTimestamp());
            return free;
        }

        if (isNeverRejected)
        {
            return await _slots.AcquireAsync(1, stop);
        }

        try
        {
            return Interlocked.Increment(ref _queued) <= queueLength ? await _slots.AcquireAsync(1, stop) : throw new UnavailableException(rejection, Burst);
        }
        finally
        {
            Interlocked.Decrement(ref _queued);
        }
    }
}
