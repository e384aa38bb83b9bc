namespace Tsdb.Storage.Head.Shards;

/// <summary>The rotations of a shard after which idle series have not left memory yet, oldest first, and when they may.</summary>
/// <remarks>Not thread-safe: the shard's lock guards it.</remarks>
/// <param name="time">The clock.</param>
internal sealed class RotationQueue(TimeProvider time)
{
    // After so long, series that were not written again leave after a rotation by churn, even if those written since have not returned on average.
    private static readonly TimeSpan LongestInterval = TimeSpan.FromMinutes(5);

    private readonly Queue<Rotation> _rotations = new();

    /// <summary>How many rotations are queued.</summary>
    public int Count => _rotations.Count;

    /// <summary>Adds the newest rotation.</summary>
    public void Add(in Rotation rotation) => _rotations.Enqueue(rotation);

    /// <summary>
    /// Takes those that are over: flushed, and at least <paramref name="grace"/> ago; by churn also not before the series that are written on have been
    /// written again.
    /// </summary>
    /// <param name="grace">How long what is under way with handles of idle series may take to arrive.</param>
    /// <param name="memtables">The shard's memtables.</param>
    /// <param name="haveReturned">Whether the series of the active memtable have been written more than once on average.</param>
    /// <returns>Series last used before this generation of <see cref="SlotMarks"/> may leave; null when none may.</returns>
    public uint? TakeOver(TimeSpan grace, MemtableSet memtables, bool haveReturned)
    {
        uint? idleBefore = null;
        while (_rotations.TryPeek(out Rotation rotation) && IsOver(rotation, grace, memtables, haveReturned))
        {
            idleBefore = _rotations.Dequeue().IdleBefore;
        }

        return idleBefore;
    }

    private bool IsOver(in Rotation rotation, TimeSpan grace, MemtableSet memtables, bool haveReturned)
    {
        bool areOthersBack = !rotation.IsByChurn || _rotations.Count > 1 || haveReturned;
        return time.GetElapsedTime(rotation.Since) >= (areOthersBack ? grace : LongestInterval)
            && (rotation.Memtable is null || !memtables.Frozen.Contains(rotation.Memtable));
    }
}
