using Tsdb.Cluster.Following;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Membership;

/// <summary>
/// Decides whether a node that was named primary may serve when it has not caught up with a primary since it started. Its disk may have been reverted or lost
/// its last writes, which only a comparison with other nodes reveals. Not thread-safe.
/// </summary>
/// <param name="member">This member.</param>
internal sealed class Candidacy(MemberContext member)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    // An unreachable in-sync node may hold the only intact copy, but waiting without a limit would turn its permanent loss into an outage.
    private static readonly TimeSpan InSyncWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OpeningWait = TimeSpan.FromMinutes(5); // the peer is replaying its WAL
    private static readonly TimeSpan OutOfSyncWait = TimeSpan.FromSeconds(3);

    private readonly long _since = member.Time.GetTimestamp();

    /// <summary>The member with the longest WAL, which should be the primary instead; null if none is known.</summary>
    public Member? Successor { get; private set; }

    /// <summary>Returns true if the first position includes writes that the second lacks.</summary>
    public static bool IsAhead(ReplicaPosition one, ReplicaPosition other)
    {
        if (one.Log != other.Log)
        {
            return one.Term > other.Term;
        }

        (LogPlace[] ones, LogPlace[] others) = (Messages.ToPlaces(one.Places), Messages.ToPlaces(other.Places));
        if (!WalMapping.IsBeyond(ones, others))
        {
            return false;
        }

        // If each is ahead in some shard and one of them wrote this WAL, the writer has lost records: replicas receive only what is on the primary's disk.
        return !WalMapping.IsBeyond(others, ones)
            || (one.IsOwn != other.IsOwn ? other.IsOwn : SumOf(ones).CompareTo(SumOf(others)) > 0);

        static (long, long) SumOf(LogPlace[] places) => (places.Sum(place => place.Segment), places.Sum(place => place.OffsetBytes));
    }

    /// <summary>Compares this node with the other data nodes once, and returns true if it may serve.</summary>
    /// <param name="map">A map that names this node as the primary.</param>
    /// <param name="own">This node's state.</param>
    public async Task<bool> MayServeAsync(ShardMap map, MemberState own)
    {
        (Member Member, Node? Reply)[] peers = await Task.WhenAll(map.Replicas.Select(
            async peer => (peer, (await member.Peers.ProbeAsync(peer.Url, ProbeTimeout).ConfigureAwait(false)).Reply))).ConfigureAwait(false);
        (Member Member, MemberState State)[] intact =
        [
            .. from peer in peers
               where peer.Reply?.Member is { Phase: not Phase.Opening, Fault: not Fault.Corruption, Position: not null }
               select (peer.Member, peer.Reply!.Member),
        ];
        (Member? best, MemberState bestState) = (null, own);
        foreach ((Member peer, MemberState state) in intact.Where(peer => peer.State.Fault == Fault.None).OrderByDescending(peer => map.IsInSync(peer.Member)))
        {
            (best, bestState) = IsBetter(state, bestState, map.IsInSync(peer)) ? (peer, state) : (best, bestState);
        }

        // An in-sync successor holds every acknowledged write or makes this comparison itself. An out-of-sync one may not know what it has missed, so it is
        // named only on the evidence that this node would need to serve: an in-sync node that has not restarted is not ahead, or the waits are over.
        bool isBehindAnOutage = intact.Any(peer => IsBetter(peer.State, bestState, map.IsInSync(peer.Member)));
        bool isDecided = (best is not null && map.IsInSync(best))
            || (!isBehindAnOutage && intact.Any(peer => peer.State.IsCurrent && map.IsInSync(peer.Member)))
            || member.Time.GetElapsedTime(_since) >= peers.Select(peer => WaitFor(peer.Reply, map.IsInSync(peer.Member)))
                .Append(isBehindAnOutage ? InSyncWait : TimeSpan.Zero).Max();
        Successor = isDecided ? best : null;
        return isDecided && best is null;
    }

    private static TimeSpan WaitFor(Node? reply, bool isInSync) => (reply, isInSync) switch
    {
        ({ Member.Phase: Phase.Opening }, true) => OpeningWait,
        (null, true) => InSyncWait,
        (null or { Member.Phase: Phase.Opening }, false) => OutOfSyncWait,
        _ => TimeSpan.Zero,
    };

    private static bool IsBetter(MemberState peer, MemberState own, bool isInSync) =>
        own.Position is null ? isInSync : IsAhead(peer.Position, own.Position)
        || (isInSync && peer.IsConsistent && !own.IsConsistent && !IsAhead(own.Position, peer.Position));
}
