using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Upgrade;

/// <summary>Finds the address of a node that may run a release before 0.4.0. Goes in release 0.5.0.</summary>
internal static class OldNodes
{
    public static string? Find(ShardMap map) => map.Members.FirstOrDefault(member => member.PredatesRelease040)?.Address;

    /// <summary>Judges nodes by their last status. One that has sent none since this node started counts as old.</summary>
    public static string? Find(IEnumerable<Uri?> nodes, PeerMonitor peers) =>
        nodes.OfType<Uri>().FirstOrDefault(node => Member.IsBeforeRelease040(peers.Find(node)?.Last?.Version ?? ""))?.Authority;

    /// <summary>Probes the standbys. Each must also have caught up since a time, because a former primary first returns its last samples.</summary>
    public static async Task<string?> FindAsync(IEnumerable<string> standbys, DateTimeOffset since, PeerMonitor peers)
    {
        foreach (Uri standby in standbys.Select(address => new Uri(address)))
        {
            if ((await peers.ProbeAsync(standby, PeerMonitor.Timeout).ConfigureAwait(false)).Reply is not { } reply
                || Member.IsBeforeRelease040(reply.Version) || reply.CompleteThroughMs <= since.ToUnixTimeMilliseconds())
            {
                return standby.Authority;
            }
        }

        return null;
    }
}
