using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Changes of who belongs to the cluster.</summary>
internal static class MemberChanges
{
    /// <summary>What a server is told that was taken out.</summary>
    public const string TakenOut = "This server was taken out of the cluster. It can join again with an empty data folder and a new token.";

    /// <summary>
    /// Takes a new member in and gives it a number. One with data gets a copy of each virtual shard that has too few, to be caught up; the first of all leads
    /// them. Asked again for a folder that is a member, it changes what is known of it, as <see cref="Update"/> does.
    /// </summary>
    /// <param name="map">The map.</param>
    /// <param name="newcomer">The member; its number does not count.</param>
    /// <param name="copyCount">How many copies each virtual shard shall have, 1 to 3.</param>
    /// <exception cref="PlacementException">It was taken out before, another member has its address, or there are no numbers left.</exception>
    public static ShardMap Join(this ShardMap map, Member newcomer, int copyCount)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(copyCount is >= 1 and < ReplicaSet.MaxCount, true, nameof(copyCount));
        if (map.Find(newcomer.FolderId) is { } known)
        {
            return map.Update(newcomer with { Number = known.Number });
        }

        if (map.Removed.Contains(newcomer.FolderId))
        {
            throw new PlacementException(TakenOut);
        }

        if (map.Members.FirstOrDefault(member => member.Address == newcomer.Address) is { } former)
        {
            throw new PlacementException(
                $"Member {former.Number.Value} has the address {former.Address} already. If its data are gone for good, take it out first: " +
                $"tsdb cluster remove {former.Address}. Otherwise give this server another one: --cluster-listen.");
        }

        if (map.LastNumber.Value == MemberNumber.Max)
        {
            throw new PlacementException($"The cluster has had {MemberNumber.Max} members, which is as many as it can name.");
        }

        var number = new MemberNumber((ushort)(map.LastNumber.Value + 1));
        ShardMap joined = map with { Members = map.Members.Add(newcomer with { Number = number }), LastNumber = number };
        return newcomer.Role != MemberRole.Data ? joined : joined.Replace((_, copies) => copies.Count switch
        {
            0 => ReplicaSet.Of(number),
            int count when count < copyCount => copies.With(number),
            _ => copies,
        });
    }

    /// <summary>Changes what is known of a member, such as its address after a move, or that it may lead again.</summary>
    /// <exception cref="PlacementException">It does not belong to the cluster, or not any more.</exception>
    public static ShardMap Update(this ShardMap map, Member member)
    {
        Member known = map.Find(member.Number) ?? throw new PlacementException(TakenOut);
        return known == member ? map : map with { Members = map.Members.Replace(known, member) };
    }

    /// <summary>Takes a member out, with its copies. What it leads is led by others from then on.</summary>
    /// <param name="map">The map.</param>
    /// <param name="number">The member.</param>
    /// <param name="progress">As for <see cref="ReplicaChanges.Drain"/>.</param>
    /// <exception cref="PlacementException">Nobody else has every acknowledged write of a virtual shard.</exception>
    public static ShardMap Leave(this ShardMap map, MemberNumber number, Func<VirtualShard, MemberNumber, long>? progress = null)
    {
        if (map.Find(number) is not { } member)
        {
            return map;
        }

        var successors = new Successors(map, number, progress);
        int last = 0;
        ShardMap without = map.Replace((shard, copies) =>
        {
            ReplicaSet led = successors.HandOver(shard, copies);
            last += led.Primary == number ? 1 : 0;
            return led.Primary == number ? led : led.Without(number);
        });
        if (last > 0)
        {
            throw new PlacementException(
                $"Member {number.Value} cannot leave: it has the only complete copy of {last} virtual shards. Wait until another copy is in sync. " +
                "If it is gone for good, run tsdb cluster recover on a surviving node.");
        }

        return without with { Members = map.Members.Remove(member), Removed = map.Removed.Add(member.FolderId) };
    }
}
