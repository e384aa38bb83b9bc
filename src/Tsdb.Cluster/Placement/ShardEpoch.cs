using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>A virtual shard and its expected epoch. A change that names it applies only while the shard is in that epoch.</summary>
/// <param name="Shard">The virtual shard.</param>
/// <param name="Epoch">Its epoch.</param>
internal readonly record struct ShardEpoch(VirtualShard Shard, uint Epoch);
