using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Nodes;

/// <summary>What the status probes have shown of another node.</summary>
/// <param name="Last">Its last description of itself, in a request or a reply; null if there was none.</param>
/// <param name="ContactAt">The timestamp of that description, or of the first probe if there was none.</param>
/// <param name="IsRefused">Its machine refused the last connection, so the process is not running.</param>
internal sealed record PeerState(Node? Last, long ContactAt, bool IsRefused);
