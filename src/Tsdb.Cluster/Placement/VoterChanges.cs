namespace Tsdb.Cluster.Placement;

/// <summary>Spreads the voters of a sharded cluster over zones and shard groups.</summary>
internal static class VoterChanges
{
    public const int MaxVoters = 5; // more would slow every decision, and tolerate failures that are rare
    private const int MinVoters = 3;

    /// <summary>Promotes or demotes one member, if other voters would survive more failures. The quorum is kept at each step.</summary>
    /// <param name="map">The map.</param>
    /// <param name="isUp">Returns true if a member responds and, if it is a voter, is in the Raft configuration.</param>
    public static ShardMap SpreadVoters(this ShardMap map, Func<Member, bool> isUp)
    {
        if (!map.IsSharded)
        {
            return map; // the format has no non-voters
        }

        Member[] voters = [.. map.Voters];
        List<Member> ranked = Rank(map, [.. map.Members.Where(member => member.IsVoter || (member.IsNonVoter && isUp(member)))]);
        Member[] best = Enumerable.Range(MinVoters, MaxVoters - MinVoters + 1).Select(count => ranked.Take(count).ToArray()).MinBy(CostOf)!;
        if (voters.Length <= MaxVoters && CostOf(voters).CompareTo(CostOf(best)) <= 0)
        {
            return map;
        }

        if (voters.Length <= MaxVoters && Array.Find(best, member => !member.IsVoter) is { } promoted)
        {
            return map.Update(promoted with { IsNonVoter = false });
        }

        return voters.Except(best).MinBy(isUp) is { } demoted && 2 * voters.Except([demoted]).Count(isUp) > voters.Length - 1
            ? map.Update(demoted with { IsNonVoter = true })
            : map;

        (bool IsTooFew, int Zones, int Groups, int Shortfall) CostOf(Member[] chosen) => (
            chosen.Length < MinVoters,
            SinglePoint.HoldersOfQuorum(chosen, member => member.Zone).Count(),
            SinglePoint.HoldersOfQuorum(chosen, member => map.GroupOf(member.Number).Name).Count(),
            MaxVoters - chosen.Length);
    }

    // The order ignores who votes now, so successive steps approach the same set. Small zones have the least choice of groups, so they go first.
    private static List<Member> Rank(ShardMap map, Member[] candidates)
    {
        var ranked = new List<Member>();
        Member[] ordered = [.. candidates.OrderBy(one => candidates.Count(other => other.Zone == one.Zone))];
        while (ranked.Count < MaxVoters && ordered.Except(ranked).MinBy(
            one => (CountAlike(one, member => member.Zone), CountAlike(one, member => map.GroupOf(member.Number).Name))) is { } next)
        {
            ranked.Add(next);
        }

        return ranked;

        int CountAlike(Member one, Func<Member, string> domainOf) => domainOf(one) is [_, ..] domain ? ranked.Count(other => domainOf(other) == domain) : 0;
    }
}
