namespace Tsdb.Storage.Wal.Format;

/// <summary>A place in one shard's log: the edge of a record. Places of one log are in the order of its records.</summary>
/// <param name="Segment">The segment's number.</param>
/// <param name="OffsetBytes">Where in the segment; 0 is the same as the end of its header.</param>
internal readonly record struct WalPosition(long Segment, long OffsetBytes) : IComparable<WalPosition>
{
    /// <summary>Says whether one place is before another.</summary>
    public static bool operator <(WalPosition left, WalPosition right) => left.CompareTo(right) < 0;

    /// <summary>Says whether one place is behind another.</summary>
    public static bool operator >(WalPosition left, WalPosition right) => left.CompareTo(right) > 0;

    /// <inheritdoc/>
    public int CompareTo(WalPosition other) => (Segment, OffsetBytes).CompareTo((other.Segment, other.OffsetBytes));
}
