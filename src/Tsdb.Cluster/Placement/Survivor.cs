using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>A member that responds while the cluster has no quorum.</summary>
/// <param name="Id">Its node id.</param>
/// <param name="Address">Its present cluster address.</param>
internal sealed record Survivor(Guid Id, string Address)
{
    /// <summary>False for a data node that has yet to receive its first copy.</summary>
    public bool HasData { get; init; } = true;

    /// <summary>The virtual shards whose whole history its data directory records; null if that is unknown.</summary>
    public ShardSet? Held { get; init; }

    /// <summary>The version of the map at which it recorded them.</summary>
    public long HeldVersion { get; init; }
}
