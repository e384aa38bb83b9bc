namespace Tsdb.Model.Placement;

/// <summary>
/// One of <see cref="Count"/> partitions of the series, and the unit of placement in a cluster: XxHash3 of the canonical label set without <c>__name__</c>,
/// modulo <see cref="Count"/>. Series that differ only in metric name share a virtual shard. See also <see cref="RowPlacement"/>.
/// </summary>
/// <param name="Value">0 to <see cref="Count"/> - 1.</param>
internal readonly record struct VirtualShard(ushort Value)
{
    /// <summary>The number of virtual shards. File formats and placement depend on it, so it must not change.</summary>
    public const int Count = 1024;
}
