using Tsdb.Model.Placement;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Repair;

/// <summary>The samples of a set of virtual shards in a time range, across all tenants.</summary>
/// <param name="Range">The time range.</param>
/// <param name="Shards">The virtual shards.</param>
internal sealed record DataSlice(TimeRange Range, ShardSet Shards)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Shards.Count} virtual shard(s) from {Range}";
}
