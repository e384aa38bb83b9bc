namespace Tsdb.Cluster.Following;

/// <summary>A standby that was promoted in place of this node.</summary>
/// <param name="Address">Its cluster address.</param>
/// <param name="Term">Its last known term.</param>
internal sealed record Successor(string Address, ulong Term);
