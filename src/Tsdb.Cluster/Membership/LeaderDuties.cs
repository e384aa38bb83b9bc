using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Moves;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Membership;

/// <summary>While this member is the Raft leader: fails over from each primary that is down, has a fault, or is behind a replica.</summary>
/// <param name="member">This member.</param>
/// <param name="maps">The Raft log.</param>
internal sealed partial class LeaderDuties(MemberContext member, IVoter maps)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan VoterInterval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<GroupNumber, uint> _loggedEpochs = []; // the last epoch in which no successor was found
    private readonly Dictionary<GroupNumber, Task> _checks = []; // concurrent, since the probes of one group can take seconds

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var scheduler = new MoveScheduler(member.Peers, member.Time);
        var spreader = new VoterSpreader(member, maps);
        Task spreading = new BackgroundLoop("raft_membership", VoterInterval, member.Time)
            .RunAsync(() => WhileLeaderAsync(spreader.StepAsync(cancellationToken)), error => LogFailed(member.Log, error.Message), cancellationToken);
        await new BackgroundLoop("raft_leader", Interval, member.Time)
            .RunAsync(() => WhileLeaderAsync(RunRoundAsync(scheduler, cancellationToken)), error => LogFailed(member.Log, error.Message), cancellationToken)
            .ConfigureAwait(false);
        await Task.WhenAll([spreading, .. _checks.Values]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task WhileLeaderAsync(Task duty)
    {
        try
        {
            await duty.ConfigureAwait(false);
        }
        catch (NotRaftLeaderException)
        {
            // The next leader decides by its own probes.
        }
    }

    private async Task RunRoundAsync(MoveScheduler scheduler, CancellationToken cancellationToken)
    {
        if (maps.LeadershipToken.IsCancellationRequested || member.Map is not { Groups.IsEmpty: false } map || map.Generation > maps.Committed.Generation)
        {
            return;
        }

        await RestoreAsync(map, cancellationToken).ConfigureAwait(false);
        List<Task> ended = []; // awaited last, so that the failure of one group's check delays nothing
        foreach (GroupView group in map.Views.Where(group => _checks.GetValueOrDefault(group.Number) is null or { IsCompleted: true }))
        {
            ended.Add(_checks.GetValueOrDefault(group.Number, Task.CompletedTask));
            _checks[group.Number] = WhileLeaderAsync(CheckAsync(group, group.Primary!, cancellationToken));
        }

        bool isIdle = map is { IsSettled: true, IsGathering: false } && map.RaiseFormat() == map;
        await Task.WhenAll([.. ended, isIdle ? Task.CompletedTask : maps.ProposeAsync(scheduler.Next, cancellationToken)]).ConfigureAwait(false);
    }

    // If a majority was reverted, Raft has lost maps that gossip still carries, and every node would ignore the newly committed ones as outdated. Each entry
    // raises the version by 1, so the gossiped map is committed until the log has reached its version.
    private async Task RestoreAsync(ShardMap gossiped, CancellationToken cancellationToken)
    {
        for (long version = maps.Committed.Version; version < gossiped.Version;)
        {
            version = (await maps.ProposeAsync(map => map.Version < gossiped.Version ? gossiped with { Settings = map.Settings } : map, cancellationToken)
                .ConfigureAwait(false)).Version;
        }
    }

    private async Task CheckAsync(GroupView group, Member primary, CancellationToken cancellationToken)
    {
        if (!member.Peers.IsWatched(primary.Url))
        {
            return; // its last contact is of unknown age
        }

        if (StateOf(primary) is { Successor: > 0 } state && state.Epoch == group.Epoch
            && group.Replicas.FirstOrDefault(replica => replica.Number.Value == state.Successor) is { } ahead)
        {
            await FailOverAsync(group, primary, ahead, "is behind a replica", cancellationToken).ConfigureAwait(false);
        }
        else if (FindProblem(primary) is not null && group.Replicas.Any())
        {
            Member? successor = await FindSuccessorAsync(group, primary).ConfigureAwait(false);
            if (FindProblem(primary) is not { } problem) // the probes took time
            {
                return;
            }

            if (successor is not null)
            {
                await FailOverAsync(group, primary, successor, problem, cancellationToken).ConfigureAwait(false);
            }
            else if (_loggedEpochs.GetValueOrDefault(group.Number) != group.Epoch && StateOf(primary) is not { Phase: Phase.Opening })
            {
                _loggedEpochs[group.Number] = group.Epoch;
                LogNoSuccessor(member.Log, primary.Number.Value, primary.Address, problem);
            }
        }
    }

    private MemberState? StateOf(Member other) => member.Peers.StateOf(other.Url);

    private string? FindProblem(Member primary) => member.Peers.IsDown(primary.Url) ? "is down" : StateOf(primary) switch
    {
        { Fault: not Fault.None } state => $"has a storage fault ({state.FaultReason.TrimEnd('.')})",
        { Phase: Phase.Opening } => "is restarting",
        { Phase: Phase.Resyncing, Position: null } => "has no data",
        { IsFull: true } => "has a full disk",
        _ => null,
    };

    private async Task<Member?> FindSuccessorAsync(GroupView group, Member primary)
    {
        (Member Member, Node? Reply)[] candidates = await Task.WhenAll(group.Replicas.Where(group.IsInSync).Select(
            async peer => (peer, (await member.Peers.ProbeAsync(peer.Url, PeerMonitor.Timeout).ConfigureAwait(false)).Reply))).ConfigureAwait(false);

        // A node that is resyncing still has its old data, which it opens once it is the primary.
        bool isLost = member.Peers.IsDown(primary.Url)
            || StateOf(primary) is { Fault: Fault.Corruption, Phase: not Phase.Primary } or { Position: null, Phase: Phase.Resyncing };
        bool isOnlyFull = StateOf(primary) is { IsFull: true, Fault: Fault.None, Phase: Phase.Primary or Phase.Replica };
        return candidates
            .Where(peer => !isOnlyFull || peer.Reply is not { Member.IsFull: true })
            .Where(peer => peer.Reply is { Member: null or { Fault: Fault.None, Phase: Phase.Replica } }
                || (isLost && peer.Reply is { Member: { Fault: not Fault.Corruption, Phase: not Phase.Opening, Position: not null } }))
            .OrderBy(peer => peer.Reply!.Member is { Fault: not Fault.None } or { Phase: Phase.Resyncing } or { IsConsistent: false })
            .ThenBy(peer => peer.Reply!.Member is { IsFull: true })
            .ThenBy(peer => peer.Member.IsDrained)
            .ThenBy(peer => peer.Reply!.TierFault.Length > 0)
            .Select(peer => peer.Member)
            .FirstOrDefault();
    }

    private async Task FailOverAsync(GroupView known, Member primary, Member successor, string problem, CancellationToken cancellationToken)
    {
        ShardMap decided = await maps.ProposeAsync(
            map => map.ViewOf(known.Number).Epoch == known.Epoch ? map.FailOver(successor.Number) : map, cancellationToken).ConfigureAwait(false);
        if (decided.ViewOf(known.Number).Primary?.Number == successor.Number)
        {
            LogFailover(member.Log, primary.Number.Value, primary.Address, problem, successor.Number.Value);
        }
    }

    [LoggerMessage(11, LogLevel.Warning, "Failover: the primary, member {Number} at {Address}, {Problem}; member {Successor} is the new primary")]
    private static partial void LogFailover(ILogger logger, int number, string address, string problem, int successor);

    [LoggerMessage(12, LogLevel.Error, "The primary, member {Number} at {Address}, {Problem}, and no in-sync replica can replace it now")]
    private static partial void LogNoSuccessor(ILogger logger, int number, string address, string problem);

    [LoggerMessage(13, LogLevel.Error, "A failover, a shard move or a change of voters failed and will be retried: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
