using Tsdb.Model.Placement;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Monitoring;

/// <summary>Decides which targets and rule groups this node runs: each belongs to the primary that owns its hash. Safe for concurrent use.</summary>
/// <remarks>
/// The other primaries stand in for a shard group that is down. Two nodes may both claim one: they then write the same series at the same scheduled times,
/// which is idempotent.
/// </remarks>
internal sealed class WorkAssignment(IClusterHost cluster, DatabaseHost host, TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(100); // read for every target, and costly to determine

    private volatile Share? _last;

    private Share Current => _last is { } last && time.GetElapsedTime(last.At) < MaxAge
        ? last
        : _last = host.IsReady ? new Share(cluster.EvaluatedShards, cluster.ScrapedShards, time.GetTimestamp()) : new Share(null, null, time.GetTimestamp());

    /// <summary>Returns true if this node evaluates the rule group with a hash that is equal on every node.</summary>
    public bool HasRuleGroup(ulong hash) => Contains(Current.Rules, hash);

    /// <summary>Likewise for a target.</summary>
    public bool HasTarget(ulong hash) => Contains(Current.Targets, hash);

    /// <summary>Returns true if a hash belongs to another shard group, for which this node can only stand in.</summary>
    public bool IsStandIn(ulong hash) => cluster.OwnedShards is { } owned && !Contains(owned, hash);

    // Uses the high bits, because the low ones set the schedule.
    private static bool Contains(ShardSet? shards, ulong hash) => shards?.Contains(new VirtualShard((ushort)((hash >> 32) % VirtualShard.Count))) == true;

    private sealed record Share(ShardSet? Rules, ShardSet? Targets, long At);
}
