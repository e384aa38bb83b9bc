using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

/// <summary>Generates a sequence of maps from random bytes.</summary>
internal static class MapHistory
{
    public const int ReplicationFactor = 3;

    /// <summary>Returns the map after each change, starting from three in-sync members. A rejected change leaves the map unchanged.</summary>
    public static List<ShardMap> Of(byte[] steps)
    {
        List<ShardMap> maps = [A.Map(members: 3)];
        foreach (byte[] step in steps.Chunk(2))
        {
            maps.Add(Change(maps[^1], step[0], step[^1]));
        }

        return maps;
    }

    private static ShardMap Change(ShardMap map, byte kind, byte choice)
    {
        var member = new MemberNumber((ushort)(1 + (choice % (map.LastNumber.Value + 1))));
        MemberNumber primary = map.Shards[choice * 4].ReplicaSet.Primary;
        try
        {
            return (kind % 8) switch
            {
                0 => map.Join(A.Member($"node-{choice}"), ReplicationFactor),
                1 => map.Leave(member),
                2 => map.SetSync(member, isInSync: false, A.ShardsOfPrimary(map, primary)),
                3 or 4 => map.SetSync(member, isInSync: true, A.ShardsOfPrimary(map, primary)),
                5 => map.Shards.All(shard => shard.ReplicaSet.IsInSync(member)) ? map.FailOver(member) : map,
                6 => map.Drain(member),
                _ => map.Find(member) is { } known ? map.Update(known with { IsDrained = false, Address = $"moved-{choice}:9202" }) : map,
            };
        }
        catch (PlacementException)
        {
            return map;
        }
    }
}
