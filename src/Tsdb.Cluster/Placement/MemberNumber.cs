namespace Tsdb.Cluster.Placement;

/// <summary>Identifies a member within its cluster. Assigned in join order from 1, and never reused; 0 means no member.</summary>
/// <param name="Value">0 to <see cref="Max"/>.</param>
internal readonly record struct MemberNumber(ushort Value)
{
    /// <summary>The highest number: the shard map stores 14 bits.</summary>
    public const ushort Max = 0x3FFF;
}
