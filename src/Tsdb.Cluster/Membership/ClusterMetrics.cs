using System.Diagnostics.Metrics;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Membership;

/// <summary>The cluster gauges of <c>/metrics</c>, computed at scrape time.</summary>
internal sealed class ClusterMetrics : IDisposable
{
    private readonly Meter _meter = new(CallCountInterceptor.MeterName);

    /// <summary>Creates the instruments.</summary>
    /// <param name="local">This node.</param>
    /// <param name="latest">The newest map.</param>
    /// <param name="leads">Returns true if this member is the Raft leader.</param>
    /// <param name="time">The clock.</param>
    public ClusterMetrics(LocalNode local, LatestMap latest, Func<bool> leads, TimeProvider time)
    {
        _meter.CreateObservableGauge("cluster_members", () => latest.Value.Members.Length, "{member}", "Members of the cluster.");
        _meter.CreateObservableGauge("cluster_leader", () => leads() ? 1 : 0, "{member}", "1 if this member is the Raft leader, otherwise 0.");
        _meter.CreateObservableGauge("cluster_map_version", () => latest.Value.Version, "{version}", "Version of this node's latest shard map.");
        _meter.CreateObservableGauge(
            "cluster_copies", () => CountShards(latest.Value, local.Id.Value), "{copy}", "Virtual shards on this node, by state: leads, in_sync, behind.");
        _meter.CreateObservableGauge(
            "cluster_shards_planned", () => latest.Value.ListPlanned().Sum(move => move.Shards.Count), "{shard}", "Virtual shards that have yet to move.");
        _meter.CreateObservableGauge("cluster_follow", () => MeasureLag(local, time), "s", "Replication lag of this node behind the primary.");
    }

    /// <summary>Adds the gauges of what may stop writes.</summary>
    public void ObserveRisks(Func<IEnumerable<SinglePoint>> points, Func<bool> isFull)
    {
        _meter.CreateObservableGauge("cluster_disk_full", () => isFull() ? 1 : 0, "{member}", "1 if this node's disk has no room for samples, otherwise 0.");
        _meter.CreateObservableGauge(
            "cluster_single_points_of_failure",
            () => points().Select(point => new Measurement<int>(1, new("kind", point.Kind), new("name", point.Name), new("cost", point.Cost))),
            "{point}",
            "1 for each zone or shard group whose loss would cost the quorum or a shard.");
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    private static IEnumerable<Measurement<int>> CountShards(ShardMap map, Guid folderId)
    {
        MemberNumber self = map.Find(folderId)?.Number ?? default;
        GroupView group = map.GroupOf(self);
        int all = group.Owned.Count;
        int leads = group.Group.ReplicaSet.Primary == self ? all : 0;
        int inSync = group.Group.ReplicaSet.IsInSync(self) ? all : 0;
        return
        [
            new(leads, KeyValuePair.Create<string, object?>("state", "leads")),
            new(inSync - leads, KeyValuePair.Create<string, object?>("state", "in_sync")),
            new(all - inSync, KeyValuePair.Create<string, object?>("state", "behind")),
        ];
    }

    private static IEnumerable<Measurement<double>> MeasureLag(LocalNode local, TimeProvider time) =>
        local.Follows is { } followed && local.CompleteThrough() is { } completeThrough
            ? [new((time.GetUtcNow() - completeThrough).TotalSeconds, KeyValuePair.Create<string, object?>("peer", followed.Authority))]
            : [];
}
