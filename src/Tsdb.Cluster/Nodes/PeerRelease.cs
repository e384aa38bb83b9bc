using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Nodes;

/// <summary>Rejects the nodes of releases before the previous one.</summary>
/// <remarks>Only what a running node reports counts: the shard map of a stopped cluster may name any release.</remarks>
internal static class PeerRelease
{
    private static readonly Version Oldest = new(0, 7, 0);

    /// <summary>Returns why a node is rejected; null if it is not.</summary>
    public static string? FindRejection(string address, string version) => Releases.IsBefore(Oldest, version)
        ? $"The node {address} runs release {version}, but a rolling upgrade goes one release at a time. "
            + $"Upgrade every node to {Oldest} first, or stop all nodes and upgrade them together."
        : null;

    /// <summary>Returns true if the remote write of a node that reports a version sends the tables of every database.</summary>
    public static bool SendsAllDatabases(string version) => Releases.IsBefore(new Version(0, 8, 0), version);
}
