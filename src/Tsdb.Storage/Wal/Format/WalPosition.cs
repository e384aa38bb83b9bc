namespace Tsdb.Storage.Wal.Format;

/// <summary>A record boundary in one shard's WAL. Positions in the same WAL are ordered like its records.</summary>
/// <remarks>
/// The boundary between two segments is given as the end of the earlier one. The start of a segment does not say where the previous one ended, so it is used
/// only where that is unknown (docs/formats/wal.md#wal-positions).
/// </remarks>
/// <param name="Segment">The segment's number.</param>
/// <param name="OffsetBytes">The offset in the segment; 0 is equivalent to the end of its header.</param>
internal readonly record struct WalPosition(long Segment, long OffsetBytes) : IComparable<WalPosition>
{
    public static bool operator <(WalPosition left, WalPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(WalPosition left, WalPosition right) => left.CompareTo(right) > 0;

    /// <summary>Returns true if this position implies a record after an end. The start of a segment implies only that the previous one is not empty.</summary>
    public bool IsBeyond(WalPosition end) =>
        (OffsetBytes > WalFormat.SegmentHeaderBytes ? this : new WalPosition(Segment - 1, WalFormat.SegmentHeaderBytes + 1)) > end;

    /// <inheritdoc/>
    public int CompareTo(WalPosition other) => (Segment, OffsetBytes).CompareTo((other.Segment, other.OffsetBytes));
}
