using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Membership;

/// <summary>Ends an outage on an operator's command, when the nodes that could end it are lost or have moved. Safe for concurrent use.</summary>
/// <remarks>With a quorum this is an unclean election of this node. Without one, this node starts a new Raft log, which the other survivors join.</remarks>
internal sealed partial class ForcedRecovery(ClusterMember cluster, MemberContext member, Replica replica, DataRole data, LocalVoter voter, Removal removal)
{
    private static readonly TimeSpan ElectionWait = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<Guid, string> _callers = [];
    private int _isRunning;

    /// <summary>Records the address of a member that tries to register. Without a quorum, nothing else tells that it has moved.</summary>
    public void NoteCaller(Member caller) => _callers[caller.Id] = caller.Address;

    /// <summary>Describes this member to the one that runs a recovery.</summary>
    /// <exception cref="ClusterException">This node was removed, and so is no survivor.</exception>
    public Surveyed Describe()
    {
        removal.ThrowIfRemoved();
        (ShardMap map, ShardMap known) = (member.Map, voter.Known);
        Member? self = member.SelfIn(map) is { Role: MemberRole.Data } node ? node : null;
        return new Surveyed
        {
            Id = member.Node.Identity.Id.ToString(),
            Map = ByteString.CopyFrom(ShardMapFormat.Write(map)),
            SettingsMap = ByteString.CopyFrom(ShardMapFormat.Write(known)),
            IsRaftLeader = voter.Current is { LeadershipToken.IsCancellationRequested: false },
            IsOpening = self is not null && !known.Settings.IsEmpty && !replica.IsResyncing && !cluster.HasStarted,
            LacksData = replica.Roles.Current is { Source: null, Follows: not null },
            Held = ByteString.CopyFrom(cluster.Router.Held?.Encode().Value ?? []),
            MayLose = self is null ? "" : DescribeLoss(member.GroupIn(map), self),
        };
    }

    /// <summary>Plans the recovery, and runs it if the loss is accepted.</summary>
    /// <exception cref="ClusterException">The cluster does not need it, or this node has no data or is no member.</exception>
    public async Task<RecoveryPlan> RunAsync(bool acceptsLoss, CancellationToken cancellationToken)
    {
        ThrowIfExcluded();
        if (member.SelfIn(member.Map) is not { Role: MemberRole.Data } self || replica.Roles.Current is null or { Source: null, Follows: not null })
        {
            throw new ClusterException("This node holds no data, or is still starting: run the command on a surviving data node.");
        }

        if (Interlocked.Exchange(ref _isRunning, 1) == 1)
        {
            throw new ClusterException("A recovery is already running on this node.");
        }

        try
        {
            bool hasMajority = (await cluster.ReadStatusAsync(cancellationToken).ConfigureAwait(false)).HasMajority;
            ClusterSurvey survey = await ClusterSurvey.TakeAsync(member, _callers.Values, cancellationToken).ConfigureAwait(false);
            if (survey.HasLeader != hasMajority) // a leader may be about to be elected, or to step down
            {
                await Task.Delay(hasMajority ? ElectionWait : PeerMonitor.Timeout, member.Time, cancellationToken).ConfigureAwait(false);
                survey = await ClusterSurvey.TakeAsync(member, _callers.Values, cancellationToken).ConfigureAwait(false);
            }

            ThrowIfExcluded(); // a member that rejects the survey is not lost
            return await (survey.HasLeader
                ? ElectAsync(self, acceptsLoss, cancellationToken)
                : RefoundAsync(survey, self, acceptsLoss)).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    private void ThrowIfExcluded()
    {
        if (cluster.ExclusionReason is { } reason)
        {
            throw new ClusterException($"This node cannot recover the cluster. {reason}");
        }
    }

    private async Task<RecoveryPlan> ElectAsync(Member self, bool acceptsLoss, CancellationToken cancellationToken)
    {
        GroupView group = member.Group;
        if (member.Peers.Find(group.Primary!.Url)?.Last is { Member: null or { Phase: Phase.Primary } } && !member.Peers.IsDown(group.Primary.Url))
        {
            throw new ClusterException($"The cluster has a quorum, and {group.Primary.Address} is serving as its primary: there is nothing to recover.");
        }

        var plan = new RecoveryPlan([], DescribeLoss(group, self));
        if (acceptsLoss)
        {
            LogForced(member.Log, plan.MayLose);
            var forced = new VoteMember { Member = self.Number.Value };
            await cluster.Commands.CommandAsync((leader, options) => leader.ForcePrimaryAsync(forced, options), cancellationToken).ConfigureAwait(false);
            data.AcceptLoss();
        }

        return plan;
    }

    private async Task<RecoveryPlan> RefoundAsync(ClusterSurvey survey, Member self, bool acceptsLoss)
    {
        (ShardMap recovered, RecoveryPlan plan) = survey.PlanRecovery(self);
        if (acceptsLoss)
        {
            LogForced(member.Log, plan.MayLose);
            if (member.Group.Replicas.Any() && !recovered.GroupOf(self.Number).Replicas.Any())
            {
                data.AcceptLoss();
            }

            await voter.RecoverAsync(recovered, CancellationToken.None).ConfigureAwait(false); // a client that disconnects must not leave it half done
        }

        return plan;
    }

    private string DescribeLoss(GroupView group, Member self)
    {
        DateTimeOffset? current = data.Term?.ConfirmedAt is { } confirmed
            ? member.Time.GetUtcNow() - member.Time.GetElapsedTime(confirmed)
            : replica.CompleteThrough;
        string since = current is { } time ? $"after {time:yyyy-MM-dd HH:mm:ss} UTC" : "since this node last ran";
        return (data.Corruption, group.IsInSync(self)) switch
        {
            ({ } corruption, _) => $"Acknowledged writes of any age may be lost: {corruption.TrimEnd('.')}.",
            (_, true) => $"This node was in sync as far as it knows. Writes acknowledged {since} are lost only if the others continued without it.",
            _ => $"This node is out of sync: writes acknowledged {since} may be lost.",
        };
    }

    [LoggerMessage(41, LogLevel.Warning, "Forced recovery. {MayLose}")]
    private static partial void LogForced(ILogger logger, string mayLose);
}
