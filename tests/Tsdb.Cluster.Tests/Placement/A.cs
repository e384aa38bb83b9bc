using System.Security.Cryptography;
using Tsdb.Cluster.Placement;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Tests.Placement;

/// <summary>Builds maps and members.</summary>
internal static class A
{
    /// <summary>Creates a member whose node id and addresses derive from a name.</summary>
    public static Member Member(string name, MemberRole role = MemberRole.Data) => new()
    {
        Id = new Guid(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(name)).AsSpan(0, 16)),
        Address = $"{name}:9202",
        ClientAddress = $"http://{name}:9201",
        Role = role,
        Version = "0.2.0",
    };

    /// <summary>Creates a map of data nodes, with the first as the primary and up to two others in sync.</summary>
    public static ShardMap Map(int members)
    {
        ShardMap map = ShardMap.Empty;
        for (int i = 1; i <= members; i++)
        {
            map = map.Join(Member($"node-{i}"), replicationFactor: 3);
            map = map.SetSync(Number(i), isInSync: true, ShardsOfPrimary(map, Number(1)));
        }

        return map;
    }

    public static MemberNumber Number(int number) => new((ushort)number);

    /// <summary>Returns the virtual shards of a primary, with their current epochs.</summary>
    public static IEnumerable<ShardEpoch> ShardsOfPrimary(ShardMap map, MemberNumber primary) =>
        from shard in map.Shards.Index()
        where shard.Item.ReplicaSet.Primary == primary
        select new ShardEpoch(new VirtualShard((ushort)shard.Index), shard.Item.Epoch);
}
