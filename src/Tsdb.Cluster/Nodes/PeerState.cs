using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Nodes;

/// <summary>The probe results for another node.</summary>
/// <param name="Last">The last status that it reported, in a request or a response; null if there was none.</param>
/// <param name="ContactAt">The timestamp of that status, or of the first probe if there was none.</param>
/// <param name="IsRefused">Its machine refused the last connection, so the process is not running.</param>
internal sealed record PeerState(Node? Last, long ContactAt, bool IsRefused);
