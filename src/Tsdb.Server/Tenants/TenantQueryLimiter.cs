using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Errors;

namespace Tsdb.Server.Tenants;

/// <summary>Limits a tenant's concurrent queries. Excess queries wait here, without using other tenants' capacity. Safe for concurrent use.</summary>
/// <param name="count">The concurrency limit.</param>
/// <param name="queueLength">The maximum number of queued queries.</param>
/// <param name="time">The clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle needs no disposal, and queries may still hold a replaced limiter.")]
internal sealed class TenantQueryLimiter(int count, int queueLength, TimeProvider time)
{
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1); // a dashboard's panels arrive together and finish within this time

    private readonly SemaphoreSlim _slots = new(count);
    private int _admitted; // running or queued
    private long _lastWithoutWaiting = time.GetTimestamp();

    /// <summary>The concurrency limit.</summary>
    public int Count => count;

    /// <summary>True if every query has been queued for longer than a burst lasts: the tenant exceeds its share.</summary>
    public bool IsOverrun => time.GetElapsedTime(Volatile.Read(ref _lastWithoutWaiting)) > Burst;

    /// <summary>Waits for a slot, which <see cref="Leave"/> releases.</summary>
    /// <exception cref="UnavailableException">The queue is full.</exception>
    public async ValueTask EnterAsync(CancellationToken stop)
    {
        int admitted = Interlocked.Increment(ref _admitted);
        try
        {
            if (admitted > count + queueLength)
            {
                throw new UnavailableException(
                    $"Too many queries for this tenant: {count} running and {queueLength} queued (limit {TenantLimit.Queries.Name}).", Burst);
            }

            if (admitted <= count)
            {
                Volatile.Write(ref _lastWithoutWaiting, time.GetTimestamp());
            }

            await _slots.WaitAsync(stop);
        }
        catch
        {
            Interlocked.Decrement(ref _admitted);
            throw;
        }
    }

    /// <summary>Releases a slot.</summary>
    public void Leave()
    {
        Interlocked.Decrement(ref _admitted);
        _slots.Release();
    }
}
