using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Repair;

/// <summary>Virtual shards whose samples of one day differ between data nodes.</summary>
/// <param name="Day">The UTC day.</param>
/// <param name="Shards">The virtual shards.</param>
/// <param name="Minority">The members that differ from the majority, as host:port: of two the replica, and all if no two of three agree.</param>
public sealed record ContentDifference(DateOnly Day, ShardSet Shards, IReadOnlyList<string> Minority);
