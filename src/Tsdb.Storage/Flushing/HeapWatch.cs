namespace Tsdb.Storage.Flushing;

/// <summary>Decides when to return the heap of past work, such as a heavy query, to the OS. A calm process never collects by itself. Not thread-safe.</summary>
/// <param name="time">The clock.</param>
internal sealed class HeapWatch(TimeProvider time)
{
    private const long MinGrowthBytes = 32 << 20;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan CachesExpire = TimeSpan.FromMinutes(11);

    private long _windowStart = time.GetTimestamp();
    private long _allocatedBytes;
    private long _lowestBytes; // the smallest heap since the last collection
    private long? _collectedAt; // until the second collection, which frees the caches that the same work has filled

    /// <summary>Returns true if the heap has grown by half, and little was allocated in the last window. Call periodically.</summary>
    /// <param name="committedBytes">The size of the heap.</param>
    /// <param name="allocatedBytes">The bytes allocated so far.</param>
    public bool IsCollectionDue(long committedBytes, long allocatedBytes)
    {
        if (time.GetElapsedTime(_windowStart) < Window)
        {
            return false;
        }

        bool isCalm = allocatedBytes - _allocatedBytes < committedBytes / 4;
        bool hasGrown = committedBytes - _lowestBytes >= Math.Max(MinGrowthBytes, _lowestBytes / 2);
        _windowStart = time.GetTimestamp();
        _allocatedBytes = allocatedBytes;
        _lowestBytes = Math.Min(_lowestBytes, committedBytes);
        if (!isCalm || !(hasGrown || (_collectedAt is { } first && time.GetElapsedTime(first) >= CachesExpire)))
        {
            return false;
        }

        _collectedAt = hasGrown ? _windowStart : null;
        return true;
    }

    /// <summary>Records the size of the heap after a collection.</summary>
    public void OnCollected(long committedBytes) => _lowestBytes = committedBytes;
}
