namespace Tsdb.Cluster.Nodes;

/// <summary>Rejects the nodes of releases before the previous one.</summary>
/// <remarks>Only what a running node reports counts: the shard map of a stopped cluster may name any release.</remarks>
internal static class PeerRelease
{
    private static readonly Version Oldest = new(0, 7, 0);

    /// <summary>Returns why a node is rejected; null if it is not.</summary>
    public static string? FindRejection(string address, string version) => IsTooOld(version)
        ? $"The node {address} runs release {version}, but a rolling upgrade goes one release at a time. "
            + $"Upgrade every node to {Oldest} first, or stop all nodes and upgrade them together."
        : null;

    private static bool IsTooOld(string version) => Version.TryParse(version.Split('-')[0], out Version? release) && release < Oldest;
}
