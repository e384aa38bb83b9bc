namespace Tsdb.Cluster.Placement;

/// <summary>Drains a member only if the cluster can do without it. Drained members count as stopped, so concurrent requests take turns.</summary>
internal static class SafeDrain
{
    /// <summary>As <see cref="ReplicaChanges.Drain"/>, if the other members keep the quorum and the minimum of in-sync nodes.</summary>
    /// <param name="map">The map.</param>
    /// <param name="number">The member.</param>
    /// <param name="minInSync">How many nodes of its group a write needs.</param>
    /// <param name="isUp">Returns true if a member responds, and knows a Raft leader.</param>
    /// <param name="isCurrent">Returns true if a member has caught up since its start, and has no storage fault.</param>
    /// <exception cref="PlacementException">The member is needed. Scripts look for the words "cannot stop yet", so they must not change.</exception>
    public static ShardMap DrainIfSafe(this ShardMap map, MemberNumber number, int minInSync, Func<MemberNumber, bool> isUp, Func<MemberNumber, bool> isCurrent)
    {
        if (map.Find(number) is { IsDrained: false } member)
        {
            GroupView group = map.GroupOf(number);
            Member[] voters = [.. map.Members.Where(other => other.IsVoter)];
            Require("the quorum", member.IsVoter ? (voters.Length / 2) + 1 : 0, voters, other => isUp(other.Number));
            Require($"shard group {group.Name}", group.IsInSync(member) ? minInSync : 0, group.Members, one => group.IsInSync(one) && isCurrent(one.Number));
        }

        return map.Drain(number);

        void Require(string subject, int required, IEnumerable<Member> members, Func<Member, bool> isAvailable)
        {
            int available = members.Count(other => other.Number != number && !other.IsDrained && isAvailable(other));
            if (available < required)
            {
                throw new PlacementException($"Member {number.Value} cannot stop yet: {subject} would have {available} of {required} required nodes.");
            }
        }
    }
}
