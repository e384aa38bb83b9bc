using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Repair;

/// <summary>Virtual shards whose samples differ between data nodes on one day.</summary>
/// <param name="Day">The UTC day.</param>
/// <param name="Shards">The virtual shards.</param>
/// <param name="Minority">
/// The members that differ from the majority, as host:port. With two nodes it is the replica; with three that all differ, all of them.
/// </param>
internal sealed record ContentDifference(DateOnly Day, ShardSet Shards, IReadOnlyList<string> Minority);
