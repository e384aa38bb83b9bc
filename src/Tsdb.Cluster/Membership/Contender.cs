using Tsdb.Cluster.Following;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Membership;

/// <summary>A data node in the comparison of WAL positions that precedes a primary's term.</summary>
/// <param name="Number">Its member number.</param>
/// <param name="State">The state that it reported.</param>
/// <param name="IsInSync">True if the shard map has it in the in-sync set.</param>
internal sealed record Contender(MemberNumber Number, MemberState State, bool IsInSync)
{
    /// <summary>True if its storage accepts writes.</summary>
    public bool IsHealthy => State.Fault == Fault.None;

    /// <summary>True if it lacks data before its position.</summary>
    public bool IsCorrupt => State.Fault == Fault.Corruption;

    private ReplicaPosition Position => State.Position ?? new ReplicaPosition();

    private WalPosition[] Ends => Messages.ToPositions(Position.Places);

    /// <summary>
    /// Returns the node that should be the primary; of equal ones, the first. Every node that ranks the same states agrees, so handovers cannot cycle,
    /// although positions are only partially ordered: each of two nodes can be ahead in a different WAL shard.
    /// </summary>
    public static Contender Best(IReadOnlyList<Contender> all)
    {
        // A node that is replaying a deletion lacks later writes, whatever its position says. Without a current node, its longer WAL is still the best.
        bool hasCurrent = all.Any(one => one is { IsInSync: true, State.IsCurrent: true } && !all.Any(one.LacksWritesOf));
        Contender[] usable = [.. all.Where(one => one.State.IsConsistent || !hasCurrent)];
        return usable
            .Where(one => !usable.Any(other => other.IsBeyond(one) && !one.IsBeyond(other)))
            .OrderBy(one => one.Position.IsOwn && all.Any(other => other.IsBeyond(one))) // it lost records: replicas receive only what is on its disk
            .ThenByDescending(one => (one.IsInSync, one.State.IsConsistent, one.IsHealthy))
            .ThenByDescending(one => (one.Ends.Sum(end => end.Segment), one.Ends.Sum(end => end.OffsetBytes)))
            .First();
    }

    /// <summary>Returns true if another node's high watermark proves that this node lacks acknowledged writes.</summary>
    public bool LacksWritesOf(Contender other) => other.Position.Committed.Count > 0
        && (other.Position.Log == Position.Log ? WalMapping.IsBeyond(Messages.ToPositions(other.Position.Committed), Ends) : other.IsBeyond(this));

    /// <summary>Returns true if another node has records of this node's own WAL that this node no longer has.</summary>
    public bool HasLostRecordsOf(Contender other) => Position.IsOwn && other.Position.Log == Position.Log && other.IsBeyond(this);

    /// <summary>Returns true if this node is in a later term than another, or ahead of it in any WAL shard.</summary>
    public bool IsBeyond(Contender other) => Position.Log == other.Position.Log ? WalMapping.IsBeyond(Ends, other.Ends) : Position.Term > other.Position.Term;
}
