using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Placement;

/// <summary>A change of the shard map was rejected, for example because it would lose data. The map is unchanged.</summary>
internal sealed class PlacementException(string message) : TsdbException(message);
