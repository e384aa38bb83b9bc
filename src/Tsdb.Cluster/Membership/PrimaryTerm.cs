using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Membership;

/// <summary>Maintains the in-sync set while this node is the primary; no other node changes it (PacificA). Not thread-safe.</summary>
/// <remarks>
/// Writes wait for a replica from before it is proposed for the set until its lease expires after its removal. The set never shrinks below the minimum for a
/// replica that is only slow or down: no write is then acknowledged without it, so it stays eligible as primary (KIP-966).
/// </remarks>
internal sealed partial class PrimaryTerm
{
    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromMilliseconds(750);

    private readonly MemberContext _member;
    private readonly WalSource _wal;
    private readonly Action _wake;
    private readonly Lock _gate = new(); // guards _confirmedAt
    private readonly Dictionary<MemberNumber, (Task Reply, long SentAt)> _probes = [];
    private readonly Dictionary<MemberNumber, (WalPosition[] Ends, long At)> _joining = []; // writes wait for them; proposed once they reach these positions
    private readonly Dictionary<MemberNumber, (uint Epoch, long At)> _leaving = []; // removed; writes wait for them until their leases expire
    private HashSet<MemberNumber> _inSync;
    private WalPosition[] _previousEnds;
    private long? _confirmedAt;
    private bool _excludesFull;
    private volatile CopyReport? _proposal; // retried until the epoch changes, since a request without a response may still be committed
    private Task _proposing = Task.CompletedTask;

    /// <summary>Starts a term, in which no write is accepted before the first <see cref="Maintain"/>.</summary>
    /// <param name="member">This member.</param>
    /// <param name="wal">This node's WAL.</param>
    /// <param name="wake">Requests a call of <see cref="Maintain"/>.</param>
    public PrimaryTerm(MemberContext member, WalSource wal, Action wake)
    {
        (_member, _wal, _wake) = (member, wal, wake);
        _previousEnds = wal.Ends;
        Replicas = new InSyncReplicas(wal, member.Time);
        _inSync = [.. member.Group.Replicas.Where(member.Group.IsInSync).Select(replica => replica.Number)];
        foreach (Member replica in member.Group.Replicas)
        {
            member.Peers.Reset(replica.Url); // it may hold a lease from the former primary
        }
    }

    /// <summary>The replicas that writes wait for.</summary>
    public InSyncReplicas Replicas { get; }

    /// <summary>The timestamp at which an in-sync replica last confirmed that it knows no newer primary; null if none has.</summary>
    public long? ConfirmedAt
    {
        get
        {
            lock (_gate)
            {
                return _confirmedAt;
            }
        }
    }

    /// <summary>Runs one step. This node must be the primary of the group, so that a deposed primary proposes nothing in a later epoch.</summary>
    /// <param name="group">The group.</param>
    /// <param name="isFull">True if this node's disk has no room for samples.</param>
    public void Maintain(GroupView group, bool isFull)
    {
        Member[] inSync = [.. group.Replicas.Where(group.IsInSync)];
        NodeId[] lagging = Replicas.FindLagging();
        _proposal = _proposal?.Epoch == group.Epoch ? _proposal : null;
        TrackChanges(group, inSync);

        // Replicas with full disks stay only while no samples could be accepted without them either, so that they get the deletions that free them.
        int required = _member.MinInSync(group);
        int withRoom = (isFull ? 0 : 1) + inSync.Count(replica => !IsDown(replica) && !IsFull(replica));
        _excludesFull = !isFull && withRoom >= required;
        Member[] joining = [.. group.Replicas.Where(replica => !group.IsInSync(replica) && IsJoining(replica))];
        Member[] leaving = [.. group.Replicas.Where(replica => HoldsLease(replica))];
        Member[] holders = [.. inSync, .. joining];
        Member? full = isFull ? group.Primary : _excludesFull ? null : Array.Find(inSync, IsFull);
        Replicas.NoRoom = full is null ? null : new(
            $"The disk of member {full.Number.Value} at {full.Address} is full: samples are rejected until space is freed.", withRoom >= required);
        int available = 1 + holders.Count(replica => !IsDown(replica));
        Replicas.Update(
            holders.Concat(leaving).Select(IdOf),
            canCommit: 1 + holders.Length >= required,
            available >= required ? null : $"Not enough in-sync replicas: {available} available, {required} required (--cluster-min-copies).");
        foreach (Member replica in joining)
        {
            // After the update, so the positions cover every write acknowledged without the replica.
            _joining.TryAdd(replica.Number, (_wal.Ends, _member.Time.GetTimestamp()));
        }

        _previousEnds = _wal.Ends;
        Array.ForEach([.. group.Replicas], replica => Probe(group, replica));
        if (inSync.Length == 0)
        {
            Confirm(_member.Time.GetTimestamp()); // no other node can be elected
        }

        _proposal ??= NextProposal(group, inSync, joining, lagging);
        if (_proposal is { } proposal && _proposing.IsCompleted)
        {
            _proposing = ProposeAsync(proposal);
        }
    }

    private static NodeId IdOf(Member replica) => new(replica.Id);

    private MemberState? StateOf(Member replica) => _member.Peers.Find(replica.Url)?.Last?.Member;

    private bool IsDown(Member replica) => _member.Peers.IsDown(replica.Url) || StateOf(replica) is { Fault: not Fault.None };

    private bool IsFull(Member replica) => _member.Peers.StateOf(replica.Url) is { IsFull: true };

    private bool IsUnfit(Member replica) => IsDown(replica) || (_excludesFull && IsFull(replica));

    private void TrackChanges(GroupView group, Member[] inSync)
    {
        foreach (Member replica in group.Replicas.Where(replica => group.IsInSync(replica) != _inSync.Contains(replica.Number)))
        {
            _joining.Remove(replica.Number);
            _leaving.Remove(replica.Number);
            if (!group.IsInSync(replica))
            {
                Replicas.Acknowledge(IdOf(replica), positions: null); // it may return with less data
                _leaving.Add(replica.Number, (group.Epoch, _member.Time.GetTimestamp()));
            }

            LogReplica(_member.Log, replica.Number.Value, replica.Address, group.IsInSync(replica) ? "is in sync" : "is out of sync");
        }

        _inSync = [.. inSync.Select(replica => replica.Number)];
    }

    private bool IsJoining(Member replica)
    {
        if (_proposal is { IsInSync: true } proposal && proposal.Copy == replica.Number.Value)
        {
            return true;
        }

        if (!_joining.TryGetValue(replica.Number, out (WalPosition[] Ends, long At) join))
        {
            return Replicas.HasReached(IdOf(replica), _previousEnds) && !IsUnfit(replica) && StateOf(replica) is null or { IsCurrent: true };
        }

        return _member.Time.GetElapsedTime(join.At) <= JoinTimeout || !_joining.Remove(replica.Number);
    }

    // A replica serves reads without a warning until it learns of its removal or its lease expires.
    private bool HoldsLease(Member replica)
    {
        if (!_leaving.TryGetValue(replica.Number, out (uint Epoch, long At) removal))
        {
            return false;
        }

        bool isOver = _member.Peers.IsDown(replica.Url) || _member.Time.GetElapsedTime(removal.At) > PeerMonitor.Timeout
            || _member.Peers.Find(replica.Url)?.Last?.Member?.Epoch >= removal.Epoch;
        return !isOver || !_leaving.Remove(replica.Number);
    }

    // In-sync replicas are probed to renew this primary's lease. The others probe the primary themselves, so they are probed only when those probes stop, or
    // while they are being removed.
    private void Probe(GroupView group, Member replica)
    {
        bool isDue = !_probes.TryGetValue(replica.Number, out (Task Reply, long SentAt) last)
            || (last.Reply.IsCompleted && (_leaving.ContainsKey(replica.Number) || IsSilent(replica)
                || (group.IsInSync(replica) && _member.Time.GetElapsedTime(last.SentAt) >= RenewalInterval)));
        if (isDue)
        {
            long now = _member.Time.GetTimestamp();
            _probes[replica.Number] = (ProbeAsync(replica, now), now);
        }
    }

    private bool IsSilent(Member replica) =>
        _member.Peers.Find(replica.Url) is not { Last: not null } peer || _member.Time.GetElapsedTime(peer.ContactAt) > PeerMonitor.Interval * 1.5;

    // The lease starts when the probe was sent: a response can wait in a socket while this process is paused and deposed.
    private async Task ProbeAsync(Member replica, long sentAt)
    {
        (Node? reply, _) = await _member.Peers.ProbeAsync(replica.Url, PeerMonitor.Timeout).ConfigureAwait(false);
        GroupView group = _member.Group;
        if (reply is not null && group.IsInSync(replica) && (reply.Member?.Epoch ?? 0) <= group.Epoch && _member.IsPrimaryIn(group))
        {
            Confirm(sentAt);
        }
    }

    private void Confirm(long timestamp)
    {
        lock (_gate)
        {
            _confirmedAt = Math.Max(_confirmedAt ?? timestamp, timestamp);
        }
    }

    private CopyReport? NextProposal(GroupView group, Member[] inSync, Member[] joining, NodeId[] lagging)
    {
        bool canShrink = inSync.Length >= _member.MinInSync(group);
        Member? removed = Array.Find(inSync, replica => StateOf(replica) is { Fault: Fault.Corruption })
            ?? (canShrink ? Array.Find(inSync, IsUnfit) ?? Array.Find(inSync, IsSlowAndSpare) : null);
        Member? changed = removed ?? Array.Find(joining, replica => Replicas.HasReached(IdOf(replica), _joining[replica.Number].Ends));
        return changed is null ? null : new CopyReport { Copy = changed.Number.Value, IsInSync = removed is null, Epoch = group.Epoch };

        // A drained replica is about to stop, so it cannot stand in for another.
        bool IsSlowAndSpare(Member replica) =>
            lagging.Contains(IdOf(replica)) && 1 + inSync.Count(other => other != replica && !other.IsDrained) >= _member.MinInSync(group);
    }

    private async Task ProposeAsync(CopyReport proposal)
    {
        using var timeout = new CancellationTokenSource(ProposalTimeout, _member.Time);
        try
        {
            ShardMap map = await _member.Leader.ProposeAsync((leader, options) => leader.ReportCopyAsync(proposal, options), timeout.Token)
                .ConfigureAwait(false);
            if (_member.GroupIn(map).Epoch != proposal.Epoch)
            {
                _wake();
            }
            else
            {
                Interlocked.CompareExchange(ref _proposal, null, proposal); // it changed nothing
            }
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The next step retries it.
        }
    }

    [LoggerMessage(2, LogLevel.Information, "Member {Number} at {Address} {State}")]
    private static partial void LogReplica(ILogger logger, int number, string address, string state);
}
