using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Upgrade;

/// <summary>Finds the address of a node that may run a release before 0.4.0. Goes in release 0.5.0.</summary>
internal static class OldNodes
{
    public static string? Find(ShardMap map) => map.Members.FirstOrDefault(member => IsOld(member.Version))?.Address;

    /// <summary>Probes the standbys. A former primary counts as old until it has caught up, because it first returns its last samples.</summary>
    public static async Task<string?> FindAsync(IEnumerable<string> standbys, PeerMonitor peers)
    {
        foreach (Uri standby in standbys.Select(address => new Uri(address)))
        {
            if ((await peers.ProbeAsync(standby, PeerMonitor.Timeout).ConfigureAwait(false)).Reply is { CompleteThroughMs: 0 }
                || IsOld(peers.Find(standby)?.Last?.Version))
            {
                return standby.Authority;
            }
        }

        return null;
    }

    private static bool IsOld(string? version) => version is null or "" or ['0', '.', < '4', '.', ..];
}
