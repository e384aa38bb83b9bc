using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>The shard group that a new data node joins or creates.</summary>
/// <param name="Name">The group's name.</param>
internal sealed record GroupRequest(string Name)
{
    /// <summary>True if the node's data directory already holds a database.</summary>
    public bool HasData { get; init; }

    /// <summary>The virtual shards of the backup that the database was restored from; null if it is no backup of a sharded node.</summary>
    public ShardSet? Restored { get; init; }

    /// <summary>The value of <see cref="ShardMap.LabelsDatabases"/>, if this request makes the cluster sharded.</summary>
    public bool LabelsDatabases { get; init; }

    /// <summary>The value of <see cref="ShardMap.UnifiesDefault"/>, if this request makes the cluster sharded.</summary>
    public bool UnifiesDefault { get; init; }
}
