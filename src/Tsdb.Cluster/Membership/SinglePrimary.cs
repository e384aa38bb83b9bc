using Tsdb.Cluster.Placement;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Membership;

/// <summary>All virtual shards share one WAL, and therefore one primary, so the same successor must be chosen for each.</summary>
internal static class SinglePrimary
{
    /// <summary>Ranks replicas by member number, lowest first, for every virtual shard.</summary>
    public static Func<VirtualShard, MemberNumber, long> Order { get; } = static (_, copy) => -copy.Value;
}
