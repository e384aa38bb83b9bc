namespace Tsdb.Storage.Wal.Writing;

/// <summary>WAL writer settings. All may change between runs, because replay depends only on the files.</summary>
internal sealed record WalOptions
{
    /// <summary>The uncompressed size at which a segment is closed. At least 64 KiB. Default 64 MiB.</summary>
    public long SegmentBytes { get; init; } = 64L << 20;

    /// <summary>The preallocation step in bytes; preallocation makes fsync cheaper. 0 (none) to 64 MiB. Default 4 MiB.</summary>
    public int PreallocationBytes { get; init; } = 4 << 20;

    /// <summary>Whether the files of released segments are kept for reuse, which needs preallocation. Default true.</summary>
    public bool RecyclesSegments { get; init; } = true;

    /// <summary>The uncompressed size of unwritten records at which appenders block. At least 64 KiB. Default 8 MiB.</summary>
    public int MaxPendingBytes { get; init; } = 8 << 20;

    /// <summary>
    /// The fsync interval for <see cref="Model.Writing.Durability.Interval"/> writes, and the retry interval on a full disk. 1 ms to 1 min. Default 100 ms.
    /// </summary>
    public TimeSpan SyncInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Checks the ranges; called once, at open.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A value is out of its range.</exception>
    public void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(SegmentBytes, 64 << 10);
        ArgumentOutOfRangeException.ThrowIfNegative(PreallocationBytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(PreallocationBytes, 64 << 20);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxPendingBytes, 64 << 10);
        ArgumentOutOfRangeException.ThrowIfLessThan(SyncInterval, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(SyncInterval, TimeSpan.FromMinutes(1));
    }
}
