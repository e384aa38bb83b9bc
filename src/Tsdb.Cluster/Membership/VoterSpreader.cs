using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Membership;

/// <summary>The Raft leader's part of a change of voters. The map changes first; a promoted member then asks to be added to the Raft configuration.</summary>
/// <param name="member">This member.</param>
/// <param name="raft">Its voter.</param>
internal sealed class VoterSpreader(MemberContext member, IVoter raft)
{
    private static readonly TimeSpan ResignTimeout = TimeSpan.FromSeconds(10); // the others may be unable to elect a leader

    /// <summary>Completes the last change, or starts the next.</summary>
    /// <exception cref="NotRaftLeaderException">The leadership was lost.</exception>
    public async Task StepAsync(CancellationToken cancellationToken)
    {
        if (raft.LeadershipToken.IsCancellationRequested || raft.Committed is not { IsSharded: true } map || map.Version < member.Map.Version)
        {
            return;
        }

        if (member.SelfIn(map) is { IsVoter: false })
        {
            using var timeout = new CancellationTokenSource(ResignTimeout, member.Time);
            await raft.ResignAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        await raft.RemoveOthersAsync(map.Voters.Select(voter => voter.Address), cancellationToken).ConfigureAwait(false);
        if (ReferenceEquals(map.SpreadVoters(_ => true), map))
        {
            return;
        }

        HashSet<Member> up = [.. (await member.ProbeAllAsync(map).ConfigureAwait(false)).Where(other => other.IsUp).Select(other => other.Member)];
        if (map.Voters.Where(up.Contains).All(voter => raft.IsVoter(voter.Address)))
        {
            up.RemoveWhere(other => other.IsDrained); // it is about to stop
            await raft.ProposeAsync(now => now.Members.SequenceEqual(map.Members) ? now.SpreadVoters(up.Contains) : now, cancellationToken)
                .ConfigureAwait(false);
        }
    }
}
