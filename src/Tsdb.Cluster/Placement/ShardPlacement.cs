namespace Tsdb.Cluster.Placement;

/// <summary>Where a virtual shard is.</summary>
/// <param name="Epoch">Counts the changes of <paramref name="Copies"/>: within an epoch there is one primary, and its copies are the same.</param>
/// <param name="Copies">Who holds it, the primary first.</param>
internal readonly record struct ShardPlacement(uint Epoch, ReplicaSet Copies)
{
    /// <summary>The next epoch, with other copies; the same one when they are no others.</summary>
    public ShardPlacement With(ReplicaSet copies) => copies == Copies ? this : new(Epoch + 1, copies);
}
