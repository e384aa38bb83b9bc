namespace Tsdb.Storage.Wal.Format;

/// <summary>A record boundary in one shard's WAL. Positions in the same WAL are ordered like its records.</summary>
/// <param name="Segment">The segment's number.</param>
/// <param name="OffsetBytes">The offset in the segment; 0 is equivalent to the end of its header.</param>
internal readonly record struct WalPosition(long Segment, long OffsetBytes) : IComparable<WalPosition>
{
    public static bool operator <(WalPosition left, WalPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(WalPosition left, WalPosition right) => left.CompareTo(right) > 0;

    /// <inheritdoc/>
    public int CompareTo(WalPosition other) => (Segment, OffsetBytes).CompareTo((other.Segment, other.OffsetBytes));
}
