using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Changes of which copies are in sync, and which of them lead.</summary>
internal static class ReplicaChanges
{
    /// <summary>Says of a member's copies whether they are in sync. Only those of virtual shards that are still in the epoch named change.</summary>
    /// <remarks>Who asks is the primary. One that knows an older epoch may not lead any more, and has to look at the new map first.</remarks>
    public static ShardMap SetSync(this ShardMap map, MemberNumber copy, bool isInSync, IEnumerable<ShardEpoch> shards)
    {
        HashSet<ShardEpoch> meant = [.. shards];
        return map.Replace((shard, copies) =>
            copies.Primary != copy && copies.Has(copy) && meant.Contains(new(shard, map.Shards[shard.Value].Epoch)) ? copies.WithSync(copy, isInSync) : copies);
    }

    /// <summary>
    /// Makes a member the primary; the caller has established that it holds every acknowledged write. The former primary stays in sync: only a serving
    /// primary shrinks the in-sync set, so that it never omits a node that may hold the last intact copy.
    /// </summary>
    public static ShardMap FailOver(this ShardMap map, MemberNumber successor) =>
        map.Replace((_, copies) => copies.Has(successor) ? copies.WithSync(successor, isInSync: true).LedBy(successor) : copies);

    /// <summary>Makes a member the primary and the only in-sync replica, whatever it lacks.</summary>
    public static ShardMap ForcePrimary(this ShardMap map, MemberNumber member) => map.FailOver(member).Replace((_, copies) =>
        Enumerable.Range(1, copies.Count - 1).Aggregate(copies, (rest, index) => rest.WithSync(rest[index], isInSync: false)));

    /// <summary>Lets a member lead nothing, where others can; its copies stay in sync. It may lead again after <see cref="MemberChanges.Update"/>.</summary>
    /// <param name="map">The map.</param>
    /// <param name="number">The member.</param>
    /// <param name="progress">Ranks the possible successors, the highest first; null when it does not matter.</param>
    public static ShardMap Drain(this ShardMap map, MemberNumber number, Func<VirtualShard, MemberNumber, long>? progress = null)
    {
        ShardMap marked = map.Find(number) is { } member ? map.Update(member with { IsDrained = true }) : map;
        return marked.Replace(new Successors(marked, number, progress).HandOver);
    }
}
