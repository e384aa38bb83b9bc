using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Membership changes of the shard map.</summary>
internal static class MemberChanges
{
    /// <summary>The error for a removed node. Nodes compare this text with the Raft leader's response, across releases, so it must not change.</summary>
    public const string RemovedMessage = "This server was taken out of the cluster. It can join again with an empty data folder and a new token.";

    /// <summary>
    /// Adds a member and assigns its number. A data node becomes an out-of-sync replica of each virtual shard that has too few; the first data node becomes the
    /// primary. For an existing member this is <see cref="Update"/>.
    /// </summary>
    /// <param name="map">The map.</param>
    /// <param name="newcomer">The member; its number is ignored.</param>
    /// <param name="replicationFactor">The replication factor, 1 to 3.</param>
    /// <exception cref="PlacementException">The node was removed earlier, another member has its address, or the member numbers are exhausted.</exception>
    public static ShardMap Join(this ShardMap map, Member newcomer, int replicationFactor)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(replicationFactor is >= 1 and < ReplicaSet.MaxCount, true, nameof(replicationFactor));
        if (map.Find(newcomer.Id) is { } known)
        {
            return map.Update(newcomer with { Number = known.Number });
        }

        if (map.Removed.Contains(newcomer.Id))
        {
            throw new PlacementException(RemovedMessage);
        }

        if (map.Members.FirstOrDefault(member => member.Address == newcomer.Address) is { } former)
        {
            throw new PlacementException(
                $"Member {former.Number.Value} already has the address {former.Address}. If its data is permanently lost, remove it first: " +
                $"tsdb cluster remove {former.Address}. Otherwise give this node another address with --cluster-listen.");
        }

        if (map.LastNumber.Value == MemberNumber.Max)
        {
            throw new PlacementException($"The cluster has used all {MemberNumber.Max} member numbers.");
        }

        var number = new MemberNumber((ushort)(map.LastNumber.Value + 1));
        ShardMap joined = map with { Members = map.Members.Add(newcomer with { Number = number }), LastNumber = number };
        return newcomer.Role != MemberRole.Data ? joined : joined.Replace((_, copies) => copies.Count switch
        {
            0 => ReplicaSet.Of(number),
            int count when count < replicationFactor => copies.With(number),
            _ => copies,
        });
    }

    /// <summary>Updates a member's entry, for example its address after a move, or its drained flag.</summary>
    /// <exception cref="PlacementException">It is not a member.</exception>
    public static ShardMap Update(this ShardMap map, Member member)
    {
        Member known = map.Find(member.Number) ?? throw new PlacementException(RemovedMessage);
        return known == member ? map : map with { Members = map.Members.Replace(known, member) };
    }

    /// <summary>Removes a member and its replicas. If it is the primary, an in-sync replica takes over.</summary>
    /// <param name="map">The map.</param>
    /// <param name="number">The member.</param>
    /// <param name="progress">As for <see cref="ReplicaChanges.Drain"/>.</param>
    /// <exception cref="PlacementException">It is the only in-sync replica of a virtual shard.</exception>
    public static ShardMap Leave(this ShardMap map, MemberNumber number, Func<VirtualShard, MemberNumber, long>? progress = null)
    {
        if (map.Find(number) is not { } member)
        {
            return map;
        }

        var successors = new Successors(map, number, progress);
        int orphaned = 0;
        ShardMap without = map.Replace((shard, copies) =>
        {
            ReplicaSet handedOver = successors.HandOver(shard, copies);
            orphaned += handedOver.Primary == number ? 1 : 0;
            return handedOver.Primary == number ? handedOver : handedOver.Without(number);
        });
        if (orphaned > 0)
        {
            throw new PlacementException(
                $"Member {number.Value} cannot leave: it is the only in-sync replica of {orphaned} virtual shards. Wait until another is in sync. " +
                "If it is permanently lost, run tsdb cluster recover on a surviving node.");
        }

        return without with { Members = map.Members.Remove(member), Removed = map.Removed.Add(member.Id) };
    }
}
