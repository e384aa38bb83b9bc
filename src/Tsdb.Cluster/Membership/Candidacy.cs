using Tsdb.Cluster.Following;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Membership;

/// <summary>
/// Decides whether a node that was named primary may serve, although it has not caught up with a primary since it started. Its disk may have been reverted
/// or have lost its last writes, which only the other nodes can show. Used by one thread.
/// </summary>
/// <param name="member">This member.</param>
internal sealed class Candidacy(MemberContext member)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    // An unreachable in-sync node may hold the only intact copy, but waiting without a limit would turn its permanent loss into an outage.
    private static readonly TimeSpan InSyncWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OutOfSyncWait = TimeSpan.FromSeconds(3);

    private long _since = member.Time.GetTimestamp();

    /// <summary>A member with a longer WAL, which should be the primary instead; null if none is known.</summary>
    public Member? Successor { get; private set; }

    /// <summary>Returns true if a node holds writes that another lacks.</summary>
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

        // If each is ahead in some shard, and one of them wrote this WAL, that one has lost records: a replica gets only what is on the primary's disk.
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
        Successor = intact.Where(peer => IsBetter(peer.State, own, map.IsInSync(peer.Member))).Select(peer => peer.Member).FirstOrDefault();
        if (Successor is null && intact.Any(peer => peer.State.IsCurrent && map.IsInSync(peer.Member)))
        {
            return true; // that node has not restarted, so it vouches for every acknowledged write
        }

        if (Successor is not null || peers.Any(peer => map.IsInSync(peer.Member) && peer.Reply?.Member is { Phase: Phase.Opening }))
        {
            _since = member.Time.GetTimestamp();
            return false;
        }

        Member[] unheard = [.. peers.Where(peer => peer.Reply is null or { Member.Phase: Phase.Opening }).Select(peer => peer.Member)];
        return unheard.Length == 0 || member.Time.GetElapsedTime(_since) >= (unheard.Any(map.IsInSync) ? InSyncWait : OutOfSyncWait);
    }

    private static bool IsBetter(MemberState peer, MemberState own, bool isInSync) =>
        own.Position is null || IsAhead(peer.Position, own.Position)
        || (isInSync && peer.IsConsistent && !own.IsConsistent && !IsAhead(own.Position, peer.Position));
}
