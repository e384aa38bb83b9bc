using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Objects;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>What the requests to a storage tier share: the threads that start them, and the time of the last download. Safe for concurrent use.</summary>
/// <param name="objects">The store.</param>
/// <param name="time">The clock.</param>
/// <param name="metrics">Counts the requests.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and abandoned requests outlive the store.")]
internal sealed class StoreLink(IObjectStore objects, TimeProvider time, TierMetrics metrics)
{
    private const int MaxThreads = 64; // a mount that hangs never returns them

    private readonly SemaphoreSlim _threads = new(MaxThreads);
    private long _receivedAt = time.GetTimestamp();
    private long _duplicatedAt = time.GetTimestamp();

    public IObjectStore Objects => objects;

    public TimeProvider Time => time;

    public TierMetrics Metrics => metrics;

    /// <summary>The time since bytes of any range arrived.</summary>
    public TimeSpan Silence => time.GetElapsedTime(Volatile.Read(ref _receivedAt));

    /// <summary>Records that bytes of a range have arrived.</summary>
    public void Received(int bytes)
    {
        metrics.Downloaded(bytes);
        Volatile.Write(ref _receivedAt, time.GetTimestamp());
    }

    /// <summary>Returns true if a request that has stalled for some time may be duplicated now.</summary>
    /// <remarks>While bytes arrive, only one per such time may: on a saturated link all requests seem stalled, and duplicates would delay them more.</remarks>
    public bool TryDuplicate(TimeSpan stall)
    {
        long last = Volatile.Read(ref _duplicatedAt);
        return Silence >= stall || (time.GetElapsedTime(last) >= stall && Interlocked.CompareExchange(ref _duplicatedAt, time.GetTimestamp(), last) == last);
    }

    /// <summary>Counts a request, and starts it outside the thread pool, because a store in a directory blocks its caller.</summary>
    public async Task<T> RequestAsync<T>(string operation, Func<Task<T>> request, CancellationToken cancellationToken)
    {
        metrics.Requested(operation);
        await _threads.WaitAsync(cancellationToken).ConfigureAwait(false);
        Task<T> started;
        try
        {
            started = await DedicatedThread.RunAsync(request).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
        catch (TaskSchedulerException failure)
        {
            throw new IOException("Cannot start a thread for the request.", failure);
        }
        finally
        {
            _threads.Release();
        }

        return await started.ConfigureAwait(false);
    }
}
