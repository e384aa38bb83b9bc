namespace Tsdb.Storage.Head.Shards;

/// <summary>A shard's rotations that await eviction of idle series, oldest first.</summary>
/// <remarks>Not thread-safe: the shard's lock guards it.</remarks>
/// <param name="time">The clock.</param>
internal sealed class RotationQueue(TimeProvider time)
{
    // After a churn rotation, evict inactive series after this long even if the active ones have not been written again.
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(5);

    private readonly Queue<Rotation> _rotations = new();

    public int Count => _rotations.Count;

    /// <summary>Adds the newest rotation.</summary>
    public void Add(in Rotation rotation) => _rotations.Enqueue(rotation);

    /// <summary>
    /// Dequeues the completed rotations: flushed, and older than <paramref name="grace"/>. A churn rotation also waits until the active series have been
    /// written again.
    /// </summary>
    /// <param name="grace">The time allowed for in-flight writes that hold handles of idle series.</param>
    /// <param name="memtables">The shard's memtables.</param>
    /// <param name="areSeriesRewritten">Whether the series of the active memtable have been written more than once on average.</param>
    /// <returns>Series last used before this generation of <see cref="SlotMarks"/> may be evicted; null if none may.</returns>
    public uint? TakeCompleted(TimeSpan grace, MemtableSet memtables, bool areSeriesRewritten)
    {
        uint? idleBefore = null;
        while (_rotations.TryPeek(out Rotation rotation) && IsComplete(rotation, grace, memtables, areSeriesRewritten))
        {
            idleBefore = _rotations.Dequeue().IdleBefore;
        }

        return idleBefore;
    }

    private bool IsComplete(in Rotation rotation, TimeSpan grace, MemtableSet memtables, bool areSeriesRewritten)
    {
        bool areIdleKnown = !rotation.IsByChurn || _rotations.Count > 1 || areSeriesRewritten;
        return time.GetElapsedTime(rotation.Since) >= (areIdleKnown ? grace : MaxInterval)
            && (rotation.Memtable is null || !memtables.Frozen.Contains(rotation.Memtable));
    }
}
