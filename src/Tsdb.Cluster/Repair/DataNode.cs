namespace Tsdb.Cluster.Repair;

/// <summary>A member that stores samples, as the shard map describes it.</summary>
/// <param name="Address">Its cluster address.</param>
/// <param name="IsLocal">True for this node.</param>
/// <param name="IsPrimary">True for the primary.</param>
/// <param name="IsInSync">True if it is in the in-sync set.</param>
internal sealed record DataNode(Uri Address, bool IsLocal, bool IsPrimary, bool IsInSync);
