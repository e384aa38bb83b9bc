using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Membership;

/// <summary>The dependencies that the components of a member share.</summary>
/// <param name="Node">This node.</param>
/// <param name="Options">The member's options.</param>
/// <param name="Latest">The newest shard map.</param>
/// <param name="Leader">Calls the Raft leader.</param>
/// <param name="Time">The clock.</param>
/// <param name="Log">The server log.</param>
internal sealed record MemberContext(ClusterNode Node, MemberOptions Options, LatestMap Latest, RaftLeaderClient Leader, TimeProvider Time, ILogger Log)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2); // below the timeout of a call to the Raft leader

    /// <summary>The newest shard map.</summary>
    public ShardMap Map => Latest.Value;

    /// <summary>True until <see cref="MemberOptions.InitialNodes"/> have joined. Removals do not undo that.</summary>
    public bool IsForming => Map.LastNumber.Value < Options.InitialNodes;

    /// <summary>Probes other nodes.</summary>
    public PeerMonitor Peers => Node.Peers;

    /// <summary>Finds this node in a map; null if it is not a member.</summary>
    public Member? SelfIn(ShardMap map) => map.Find(Node.Identity.Id.Value);

    /// <summary>This node's shard group in the newest map.</summary>
    public GroupView Group => GroupIn(Map);

    /// <summary>Returns this node's shard group; for a witness or a gateway, the home group.</summary>
    public GroupView GroupIn(ShardMap map) => SelfIn(map) is { Role: MemberRole.Data } self ? map.GroupOf(self.Number) : map.Home;

    /// <summary>Returns true if this node is the primary of a group.</summary>
    public bool IsPrimaryIn(GroupView group) => group.Primary?.Id == Node.Identity.Id.Value;

    /// <summary>How many nodes of a group, the primary included, must hold a write before it is acknowledged.</summary>
    public int MinInSync(GroupView group) => Options.MinCopies ?? (group.Group.ReplicaSet.Count >= 3 ? 2 : 1);

    /// <summary>Probes the members of a map. A node that has lost its disk responds at a member's address with another id, and does not count.</summary>
    public Task<(Member Member, MemberState? State, bool IsUp)[]> ProbeAllAsync(ShardMap map) => Task.WhenAll(map.Members.Select(async other =>
    {
        Node? reply = (await Peers.ProbeAsync(other.Url, ProbeTimeout).ConfigureAwait(false)).Reply;
        bool isUp = reply?.Id == new NodeId(other.Id).ToString();
        return (other, isUp ? reply?.Member : null, isUp);
    }));
}
