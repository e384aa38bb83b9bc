using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Membership;

/// <summary>While this member is the Raft leader: fails over from a primary that is down, has a fault, or is behind a replica.</summary>
/// <param name="member">This member.</param>
/// <param name="maps">The Raft log.</param>
internal sealed partial class LeaderDuties(MemberContext member, IVoter maps)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private uint _loggedEpoch; // the last epoch in which no successor was found

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, member.Time, cancellationToken).ConfigureAwait(false);
            try
            {
                if (!maps.LeadershipToken.IsCancellationRequested && member.Map is { Primary: { } primary } map)
                {
                    await RestoreAsync(map, cancellationToken).ConfigureAwait(false);
                    await CheckAsync(map, primary, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (NotRaftLeaderException)
            {
                // The next leader decides by its own probes.
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                LogFailed(member.Log, failure.Message);
            }
        }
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

    private async Task CheckAsync(ShardMap map, Member primary, CancellationToken cancellationToken)
    {
        if (StateOf(primary) is { Successor: > 0 } state && state.Epoch == map.Group.Epoch && map.Find(new MemberNumber((ushort)state.Successor)) is { } ahead)
        {
            await FailOverAsync(map, primary, ahead, "is behind a replica", cancellationToken).ConfigureAwait(false);
        }
        else if (FindProblem(primary) is not null && map.Replicas.Any())
        {
            Member? successor = await FindSuccessorAsync(map, primary).ConfigureAwait(false);
            if (FindProblem(primary) is not { } problem) // the probes took time
            {
                return;
            }

            if (successor is not null)
            {
                await FailOverAsync(map, primary, successor, problem, cancellationToken).ConfigureAwait(false);
            }
            else if (_loggedEpoch != map.Group.Epoch && StateOf(primary) is not { Phase: Phase.Opening })
            {
                _loggedEpoch = map.Group.Epoch;
                LogNoSuccessor(member.Log, primary.Number.Value, primary.Address, problem);
            }
        }
    }

    private MemberState? StateOf(Member other) => member.Peers.IsDown(other.Url) ? null : member.Peers.Find(other.Url)?.Last?.Member;

    private string? FindProblem(Member primary) => member.Peers.IsDown(primary.Url) ? "is down" : StateOf(primary) switch
    {
        { Fault: not Fault.None } state => $"has a storage fault ({state.FaultReason.TrimEnd('.')})",
        { Phase: Phase.Opening } => "is restarting",
        { Phase: Phase.Resyncing, Position: null } => "has no data",
        _ => null,
    };

    private async Task<Member?> FindSuccessorAsync(ShardMap map, Member primary)
    {
        (Member Member, Node? Reply)[] candidates = await Task.WhenAll(map.Replicas.Where(map.IsInSync).Select(
            async peer => (peer, (await member.Peers.ProbeAsync(peer.Url, PeerMonitor.Timeout).ConfigureAwait(false)).Reply))).ConfigureAwait(false);

        // A node that is resyncing still has its old data, which it opens once it is the primary.
        bool isLost = member.Peers.IsDown(primary.Url)
            || StateOf(primary) is { Fault: Fault.Corruption, Phase: not Phase.Primary } or { Position: null, Phase: Phase.Resyncing };
        return candidates
            .Where(peer => peer.Reply is { Member: null or { Fault: Fault.None, Phase: Phase.Replica } }
                || (isLost && peer.Reply is { Member: { Fault: not Fault.Corruption, Phase: not Phase.Opening, Position: not null } }))
            .OrderBy(peer => peer.Reply!.Member is { Fault: not Fault.None } or { Phase: Phase.Resyncing } or { IsConsistent: false })
            .ThenBy(peer => peer.Member.IsDrained)
            .Select(peer => peer.Member)
            .FirstOrDefault();
    }

    private async Task FailOverAsync(ShardMap known, Member primary, Member successor, string problem, CancellationToken cancellationToken)
    {
        ShardMap decided = await maps.ProposeAsync(map => map.Group.Epoch == known.Group.Epoch ? map.FailOver(successor.Number) : map, cancellationToken)
            .ConfigureAwait(false);
        if (decided.Group.ReplicaSet.Primary == successor.Number)
        {
            LogFailover(member.Log, primary.Number.Value, primary.Address, problem, successor.Number.Value);
        }
    }

    [LoggerMessage(11, LogLevel.Warning, "Failover: the primary, member {Number} at {Address}, {Problem}; member {Successor} is the new primary")]
    private static partial void LogFailover(ILogger logger, int number, string address, string problem, int successor);

    [LoggerMessage(12, LogLevel.Error, "The primary, member {Number} at {Address}, {Problem}, and no in-sync replica can replace it now")]
    private static partial void LogNoSuccessor(ILogger logger, int number, string address, string problem);

    [LoggerMessage(13, LogLevel.Error, "A failover failed and will be retried: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
