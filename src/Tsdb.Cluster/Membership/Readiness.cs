using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Membership;

/// <summary>Determines whether a member is known to be up to date, and whether it is ready for requests. Safe for concurrent use.</summary>
/// <remarks>
/// A replica is up to date while it holds a lease: the primary responded to a recent probe and knew no newer in-sync set. The primary acknowledges no write
/// without a replica until that lease has expired.
/// </remarks>
/// <param name="member">This member.</param>
/// <param name="registration">The member's registration.</param>
/// <param name="replica">The local replica.</param>
/// <param name="data">The member's data role.</param>
internal sealed partial class Readiness(MemberContext member, Registration registration, Replica replica, DataRole data)
{
    private const string NoQuorum = "No quorum: this node cannot reach a majority of the voting members.";

    private readonly Lock _gate = new(); // guards the lease
    private long? _leaseStart;
    private long _leaderSeenAt = member.Time.GetTimestamp();
    private volatile bool _lacksQuorum;

    /// <summary>True if this node's voter has known no Raft leader for longer than an election takes.</summary>
    public bool LacksQuorum => _lacksQuorum;

    /// <summary>Why this node should not receive requests; null if it should.</summary>
    public string? NotReadyReason => FindDisconnection(member.Map) ?? StaleReason ?? data.Outage
        ?? (member.SelfIn(member.Map) is { IsDrained: true } ? "This node is drained, and about to be stopped." : null);

    /// <summary>Why this node serves no cluster, for a reason that no forced recovery ends; null otherwise.</summary>
    public string? ExclusionReason => registration.RejectionReason ?? (registration.IsRegistered && member.IsForming ? FormingReason : null);

    /// <summary>Why this node's data may lack acknowledged writes; null if it does not, or if the node holds none.</summary>
    public string? StaleReason => member.Map is var map && member.SelfIn(map) is var self && self is { Role: not MemberRole.Data }
        ? null
        : FindDisconnection(map) ?? FindStaleData(member.GroupIn(map), self!);

    private string FormingReason => $"The new cluster waits until {member.Options.InitialNodes} nodes have joined. "
        + "For a cluster of one node, restart with --cluster-initial-nodes 1. "
        + "If this node has lost the disk of an existing cluster, join no node to it: start it with an empty data directory and --cluster-join.";

    /// <summary>Renews the lease from a response of the primary.</summary>
    public void Renew(Node primary, long sentAt)
    {
        GroupView group = member.Group;
        if (!member.IsPrimaryIn(group) && primary.Member is null or { Phase: Phase.Primary } && (primary.Member?.Epoch ?? 0) <= group.Epoch)
        {
            lock (_gate)
            {
                _leaseStart = Math.Max(_leaseStart ?? sentAt, sentAt);
            }
        }
    }

    /// <summary>Checks for a quorum; a brief election does not count as its loss. Called periodically by one thread.</summary>
    public void Poll()
    {
        bool hasLeader = registration.Voter.Current is not { Leader: null } || member.SelfIn(member.Map) is { IsVoter: false };
        _leaderSeenAt = hasLeader ? member.Time.GetTimestamp() : _leaderSeenAt;
        bool lacksQuorum = !hasLeader && member.Time.GetElapsedTime(_leaderSeenAt) > PeerMonitor.Timeout;
        if (lacksQuorum != _lacksQuorum)
        {
            _lacksQuorum = lacksQuorum;
            LogQuorum(member.Log, lacksQuorum ? LogLevel.Warning : LogLevel.Information, lacksQuorum ? NoQuorum : "The quorum is restored.");
        }
    }

    private string? FindDisconnection(ShardMap map)
    {
        if (registration.RejectionReason is { } refusal)
        {
            return refusal;
        }

        return _lacksQuorum ? NoQuorum
            : !registration.IsRegistered || member.SelfIn(map) is null ? $"This node is joining its cluster. {member.Leader.LastFailure}".TrimEnd()
            : member.IsForming ? FormingReason
            : member.SelfIn(map)!.Role != MemberRole.Data && !map.IsSharded && !HasLease() ? "This node cannot reach the primary."
            : null;
    }

    private string? FindStaleData(GroupView group, Member self)
    {
        if (data.Corruption is { } corruption)
        {
            return $"This node may lack acknowledged writes: {corruption.TrimEnd('.')}.";
        }

        if (!group.IsInSync(self) || !replica.IsVerified)
        {
            return "This node is not in sync, and may lack acknowledged writes.";
        }

        return HasLease() || (member.IsPrimaryIn(group) && IsRecent(data.Term?.ConfirmedAt)) ? null
            : member.IsPrimaryIn(group) ? "This primary cannot reach its in-sync replicas, and may have been replaced."
            : "This node cannot reach the primary, and may lack acknowledged writes.";
    }

    private bool HasLease()
    {
        lock (_gate)
        {
            return IsRecent(_leaseStart);
        }
    }

    private bool IsRecent(long? timestamp) => timestamp is { } at && member.Time.GetElapsedTime(at) < PeerMonitor.Timeout;

    [LoggerMessage(EventId = 31, Message = "{Change}")]
    private static partial void LogQuorum(ILogger logger, LogLevel level, string change);
}
