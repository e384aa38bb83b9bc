namespace Tsdb.Cluster.Placement;

/// <summary>The placement of a virtual shard.</summary>
/// <param name="Epoch">Increases with each change of <paramref name="ReplicaSet"/>, so an epoch has one primary and one in-sync set.</param>
/// <param name="ReplicaSet">The replica set, primary first.</param>
internal readonly record struct ShardPlacement(uint Epoch, ReplicaSet ReplicaSet)
{
    /// <summary>Returns the next epoch with a new replica set, or this placement if the set is unchanged.</summary>
    public ShardPlacement With(ReplicaSet copies) => copies == ReplicaSet ? this : new(Epoch + 1, copies);
}
