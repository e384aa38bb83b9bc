namespace Tsdb.Storage.Tombstones;

/// <summary>A range of sequence numbers whose tombstones may be missing from a file.</summary>
/// <param name="After">The last tombstone before the gap; 0 if none.</param>
/// <param name="Before">The first tombstone after the gap; the maximum value if none.</param>
internal readonly record struct TombstoneGap(ulong After, ulong Before)
{
    /// <summary>The gap that covers all sequence numbers.</summary>
    public static TombstoneGap All { get; } = new(0, ulong.MaxValue);

    /// <summary>Returns true if both gaps may be missing the same tombstone.</summary>
    public bool Overlaps(TombstoneGap other)
    {
        ulong after = Math.Max(After, other.After);
        ulong before = Math.Min(Before, other.Before);
        return before > after && before - after > 1;
    }
}
