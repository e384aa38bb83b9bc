using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Moves;

/// <summary>Keeps a move from filling the disks of its destination, which is this node's group.</summary>
internal static class MoveSpace
{
    private const int Overhead = 2; // for the WAL, and for compaction

    /// <summary>Estimates the disk space that a move needs on each member.</summary>
    public static async Task<long> EstimateAsync(GroupContext context, ShardMove move, Member source)
    {
        Node? reply = (await context.Node.Peers.ProbeAsync(source.Url, PeerMonitor.Timeout, awaitSettings: context.Map.Version).ConfigureAwait(false)).Reply;
        return Overhead * (reply?.Member?.StoredBytes ?? 0) * move.Shards.Count / Math.Max(1, context.Map.ViewOf(move.From).Owned.Count);
    }

    /// <summary>Checks the space that the members last reported.</summary>
    /// <exception cref="PlacementException">One has too little.</exception>
    public static void Require(GroupContext context, long bytes)
    {
        foreach (Member member in context.Group.Members)
        {
            if (context.Node.Peers.StateOf(member.Url) is { HasSpareBytes: true } state && state.SpareBytes < bytes)
            {
                throw new PlacementException(
                    $"Member {member.Number.Value} at {member.Address} needs {((bytes - state.SpareBytes) >> 20) + 1} MiB more disk space for it. "
                    + "Free space there, or run tsdb cluster cancel.");
            }
        }
    }
}
