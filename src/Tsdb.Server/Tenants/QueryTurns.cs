using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Errors;

namespace Tsdb.Server.Tenants;

/// <summary>Lets so many queries of a tenant run at once. The others wait here, and take no place from other tenants. Safe for concurrent use.</summary>
/// <param name="count">How many at once.</param>
/// <param name="queueLength">How many may wait.</param>
/// <param name="time">The clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a handle needs no disposing, and queries still hold one that was replaced.")]
internal sealed class QueryTurns(int count, int queueLength, TimeProvider time)
{
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1); // the panels of a dashboard come at once, and are through in less

    private readonly SemaphoreSlim _turns = new(count);
    private int _present; // with a turn or waiting
    private long _lastWithoutWaiting = time.GetTimestamp();

    /// <summary>How many at once.</summary>
    public int Count => count;

    /// <summary>True when each query has had to wait for longer than a burst takes: the tenant asks for more than its share.</summary>
    public bool IsOverrun => time.GetElapsedTime(Volatile.Read(ref _lastWithoutWaiting)) > Burst;

    /// <summary>Waits for a turn, which is given back by <see cref="Leave"/>.</summary>
    /// <exception cref="UnavailableException">Too many wait.</exception>
    public async ValueTask EnterAsync(CancellationToken stop)
    {
        int present = Interlocked.Increment(ref _present);
        try
        {
            if (present > count + queueLength)
            {
                throw new UnavailableException(
                    $"The tenant has {count} queries running and {queueLength} waiting, and no more may (limit {TenantLimit.Queries.Name}).", Burst);
            }

            if (present <= count)
            {
                Volatile.Write(ref _lastWithoutWaiting, time.GetTimestamp());
            }

            await _turns.WaitAsync(stop);
        }
        catch
        {
            Interlocked.Decrement(ref _present);
            throw;
        }
    }

    /// <summary>Gives a turn back.</summary>
    public void Leave()
    {
        Interlocked.Decrement(ref _present);
        _turns.Release();
    }
}
