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
            map = map.Join(Member($"node-{i}"));
            map = map.SetSync(Number(i), isInSync: true, map.Home.Epoch);
        }

        return map;
    }

    public static MemberNumber Number(int number) => new((ushort)number);

    /// <summary>Creates a map whose first group, of three members, owns every virtual shard. Each further group has one member.</summary>
    public static ShardMap Sharded(params string[] groups) => groups.Aggregate(Map(members: 3), (map, name) => map.Join(Member(name), new GroupRequest(name)));

    public static ShardSet Shards(string ranges) => ShardSet.TryParse(ranges)!;

    /// <summary>Gives every member the release 0.8.0.</summary>
    public static ShardMap Upgraded(this ShardMap map) => map.Members.Aggregate(map, (rest, member) => rest.Update(member with { Version = "0.8.0" }));

    /// <summary>Runs every planned move to its end.</summary>
    public static ShardMap Settle(this ShardMap map)
    {
        while (!map.IsSettled)
        {
            map = map.StartMoves(_ => true);
            ShardMove move = map.Moves[0];
            map = move.IsActive ? map.Advance(move.Id, move.Phase + 1) : map.FinishMove(move.Id);
        }

        return map;
    }
}
