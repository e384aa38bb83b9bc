using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Changes of the in-sync set and the primary.</summary>
internal static class ReplicaChanges
{
    /// <summary>Adds a replica to, or removes it from, the in-sync set of each virtual shard that is still in the given epoch.</summary>
    /// <remarks>Only the primary requests this. One that knows an older epoch may have been deposed, and must read the new map first.</remarks>
    public static ShardMap SetSync(this ShardMap map, MemberNumber replica, bool isInSync, IEnumerable<ShardEpoch> shards)
    {
        HashSet<ShardEpoch> expected = [.. shards];
        return map.Replace((shard, copies) =>
            copies.Primary != replica && copies.Has(replica) && expected.Contains(new(shard, map.Shards[shard.Value].Epoch))
                ? copies.WithSync(replica, isInSync)
                : copies);
    }

    /// <summary>
    /// Makes a member the primary; the caller has established that it holds every acknowledged write. The former primary stays in sync: only a serving
    /// primary shrinks the in-sync set, so that it never omits a node that may hold the last intact copy.
    /// </summary>
    public static ShardMap FailOver(this ShardMap map, MemberNumber successor) =>
        map.Replace((_, copies) => copies.Has(successor) ? copies.WithSync(successor, isInSync: true).WithPrimary(successor) : copies);

    /// <summary>Makes a member the primary and the only in-sync replica, whatever it lacks.</summary>
    public static ShardMap ForcePrimary(this ShardMap map, MemberNumber member) => map.FailOver(member).Replace((_, copies) =>
        Enumerable.Range(1, copies.Count - 1).Aggregate(copies, (rest, index) => rest.WithSync(rest[index], isInSync: false)));

    /// <summary>
    /// Marks a member as drained, and hands its primary role to an in-sync replica if there is one. It stays in sync. <see cref="MemberChanges.Update"/> clears
    /// the mark.
    /// </summary>
    /// <param name="map">The map.</param>
    /// <param name="number">The member.</param>
    /// <param name="progress">Ranks the possible successors, highest first; null for no preference.</param>
    public static ShardMap Drain(this ShardMap map, MemberNumber number, Func<VirtualShard, MemberNumber, long>? progress = null)
    {
        ShardMap marked = map.Find(number) is { } member ? map.Update(member with { IsDrained = true }) : map;
        return marked.Replace(new Successors(marked, number, progress).HandOver);
    }
}
