using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Membership;

/// <summary>
/// Decides whether a node that was named primary may serve. Its disk may have been reverted or lost its last writes, which only a comparison with other nodes
/// reveals. Not thread-safe.
/// </summary>
/// <param name="member">This member.</param>
internal sealed class Candidacy(MemberContext member)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(500); // delays each failover from a primary that does not respond

    // An unreachable in-sync node may hold the only intact copy, but waiting without a limit would turn its permanent loss into an outage.
    private static readonly TimeSpan InSyncWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OpeningWait = TimeSpan.FromMinutes(5); // the peer is replaying its WAL
    private static readonly TimeSpan OutOfSyncWait = TimeSpan.FromSeconds(3);

    private readonly long _since = member.Time.GetTimestamp();
    private readonly Dictionary<MemberNumber, long> _repliedAt = [];

    /// <summary>The member with the longest WAL, which should be the primary instead; null if none is known.</summary>
    public Member? Successor { get; private set; }

    /// <summary>Compares this node with the other data nodes once, and returns true if it may serve.</summary>
    /// <param name="group">A group that has this node as the primary.</param>
    /// <param name="own">This node's state.</param>
    public async Task<bool> MayServeAsync(GroupView group, MemberState own)
    {
        (Member Member, Node? Reply)[] peers = await Task.WhenAll(group.Replicas.Select(
            async peer => (peer, (await member.Peers.ProbeAsync(peer.Url, ProbeTimeout).ConfigureAwait(false)).Reply))).ConfigureAwait(false);
        foreach ((Member peer, _) in peers.Where(peer => peer.Reply is not null))
        {
            _repliedAt[peer.Number] = member.Time.GetTimestamp();
        }

        var self = new Contender(group.Primary!.Number, own, IsInSync: true);
        Contender[] others =
        [
            .. peers.Where(peer => peer.Reply?.Member is { Phase: not Phase.Opening, Position: not null })
                .Select(peer => new Contender(peer.Member.Number, peer.Reply!.Member, group.IsInSync(peer.Member))),
        ];
        bool needsAll = AreInSyncOnesCorrupt(others); // only an out-of-sync node can then make up for a revert of this one
        bool isWaiting = peers.Any(peer => IsAwaited(peer.Member.Number, peer.Reply, needsAll || group.IsInSync(peer.Member)));
        Contender? chosen = Choose(self, others, isWaiting);
        Successor = chosen is null || chosen == self ? null : group.Map.Find(chosen.Number);
        return chosen == self;
    }

    private static bool AreInSyncOnesCorrupt(Contender[] others) =>
        others.Any(other => other.IsInSync) && others.Where(other => other.IsInSync).All(other => other.IsCorrupt);

    // A corrupt node cannot be the primary, but its position is still evidence. High watermarks lag, so once every in-sync node is known to have lost data,
    // all that a replica has received counts as acknowledged.
    private static bool LacksWrites(Contender best, Contender self, Contender[] others) => others.Any(best.LacksWritesOf)
        || (AreInSyncOnesCorrupt(others) && others.Any(other => other.IsInSync && self.HasLostRecordsOf(other) && other.IsBeyond(best)));

    // Returns null while it is not known which node holds every acknowledged write.
    private Contender? Choose(Contender self, Contender[] others, bool isWaiting)
    {
        Contender[] peers = [.. others.Where(other => !other.IsCorrupt)];

        // A node that has not restarted since it caught up is trusted, unless its machine was reverted together with its memory.
        if (self.State.IsCurrent && !peers.Any(self.LacksWritesOf))
        {
            return self;
        }

        Contender best = Contender.Best([self, .. peers.Where(peer => peer.IsHealthy)]);
        if (best != self && best.IsInSync)
        {
            return best; // it makes this comparison itself
        }

        // An out-of-sync successor does not know what it has missed, so naming it needs the same evidence as serving.
        bool isBehindAnOutage = Contender.Best([self, .. peers]) != best;
        bool isVouchedFor = peers.Any(peer => peer is { IsInSync: true, State.IsCurrent: true } && (peer.IsHealthy || !isBehindAnOutage));
        bool hasWaited = !isWaiting && (!isBehindAnOutage || member.Time.GetElapsedTime(_since) >= InSyncWait);
        return (isVouchedFor || hasWaited) && !LacksWrites(best, self, others) ? best : null;
    }

    // The wait for an unreachable node starts at its last reply, so that one missed probe does not end the wait for a long WAL replay.
    private bool IsAwaited(MemberNumber peer, Node? reply, bool isNeeded) => (reply, isNeeded) switch
    {
        ({ Member.Phase: Phase.Opening }, true) => member.Time.GetElapsedTime(_since) < OpeningWait,
        (null, true) => member.Time.GetElapsedTime(_repliedAt.GetValueOrDefault(peer, _since)) < InSyncWait,
        (null or { Member.Phase: Phase.Opening }, false) => member.Time.GetElapsedTime(_since) < OutOfSyncWait,
        _ => false,
    };
}
