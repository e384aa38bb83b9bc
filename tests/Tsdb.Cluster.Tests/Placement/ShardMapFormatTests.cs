using Tsdb.Cluster.Placement;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class ShardMapFormatTests
{
    // Format version 1, which must stay readable: three members, including a gateway and a drained one.
    private static readonly string GoldenPath = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Placement", "shard-map-1.bin");

    // Format version 2: the same map with a removed member and settings.
    private static readonly string SecondGoldenPath = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Placement", "shard-map-2.bin");

    // Format version 3: four groups, one of them decommissioned, a plan, and a committed and an active move.
    private static readonly string ThirdGoldenPath = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Placement", "shard-map-3.bin");

    private static ShardMap ThirdGolden => A.Sharded("b", "c", "d").Decommission("d").Rebalance(acceptsLoss: false).StartMoves(_ => true)
        .Advance(1, MovePhase.Following).Advance(1, MovePhase.Fenced).Advance(1, MovePhase.Committed).StartMoves(_ => true) with
    {
        Version = 21,
        CanceledVersion = 9,
        LabelsDatabases = true,
    };

    private static ShardMap Golden
    {
        get
        {
            Member gateway = A.Member("gate", MemberRole.Gateway) with { Zone = "östlich" };
            return A.Map(members: 2).Join(gateway).Drain(A.Number(1)) with { Version = 7 };
        }
    }

    private static ShardMap SecondGolden => Golden.Leave(A.Number(3)).SetSettings(
    [
        new ClusterSetting("Storage:Retention", ["90d"]),
        new ClusterSetting("Storage:RetentionRules", ["{env=\"dev\"} 7d", "{env=\"prüfung\"} 1d"]),
    ]);

    [Test]
    public void Write_GoldenMap_IsTheGoldenFile() => Assert.That(ShardMapFormat.Write(Golden), Is.EqualTo(File.ReadAllBytes(GoldenPath)));

    [Test]
    public void Read_GoldenFile_IsTheGoldenMap()
    {
        ShardMap map = ShardMapFormat.Read(File.ReadAllBytes(GoldenPath), GoldenPath);

        Assert.That(map.Version, Is.EqualTo(7));
        Assert.That(map.Members, Is.EqualTo(Golden.Members));
        Assert.That(map.Groups, Is.EqualTo(Golden.Groups));
    }

    [Test]
    public void Write_SecondGoldenMap_IsItsGoldenFile() => Assert.That(ShardMapFormat.Write(SecondGolden), Is.EqualTo(File.ReadAllBytes(SecondGoldenPath)));

    [Test]
    public void Read_SecondGoldenFile_IsItsGoldenMap()
    {
        ShardMap map = ShardMapFormat.Read(File.ReadAllBytes(SecondGoldenPath), SecondGoldenPath);

        Assert.That(map.Members, Is.EqualTo(SecondGolden.Members));
        Assert.That(map.Removed, Is.EqualTo(SecondGolden.Removed).And.Length.EqualTo(1));
        Assert.That(map.Settings, Is.EqualTo(SecondGolden.Settings).And.Length.EqualTo(2));
    }

    [Test]
    public void ThirdGoldenFile_IsWrittenAndReadAsItsMap()
    {
        byte[] bytes = File.ReadAllBytes(ThirdGoldenPath);
        ShardMap map = ShardMapFormat.Read(bytes, ThirdGoldenPath);

        Assert.That(ShardMapFormat.Write(ThirdGolden), Is.EqualTo(bytes));
        Assert.That(ShardMapFormat.Write(map), Is.EqualTo(bytes));
        Assert.That(map.Views.Select(group => $"{group.Name}:{group.Owned}"), Is.EqualTo((string[])["1:0-341,470-1023", "b:342-469", "c:", "d:"]));
        Assert.That(map.Moves.Select(move => $"{move.Shards} {move.Phase}"), Is.EqualTo((string[])["342-469 Committed", "470-597 Copying"]));
    }

    [Test]
    public void FourthGoldenFile_IsTheThirdMapWithAUnifiedDefault()
    {
        byte[] bytes = File.ReadAllBytes(Path.Combine(Path.GetDirectoryName(ThirdGoldenPath)!, "shard-map-4.bin"));

        Assert.That(ShardMapFormat.Write(ThirdGolden with { UnifiesDefault = true }), Is.EqualTo(bytes));
        Assert.That(ShardMapFormat.Write(ShardMapFormat.Read(bytes, "map")), Is.EqualTo(bytes));
    }

    [Test]
    public void FifthGoldenFile_IsAMapThatGathersItsRows()
    {
        string path = Path.Combine(Path.GetDirectoryName(ThirdGoldenPath)!, "shard-map-5.bin");
        ShardMap golden = (ThirdGolden with { UnifiesDefault = true }).Settle().Upgraded().RaiseFormat().GatherRows(_ => true).Settle().GatherRows(_ => true);
        byte[] bytes = File.ReadAllBytes(path);

        ShardMap map = ShardMapFormat.Read(bytes, path);

        Assert.That(ShardMapFormat.Write(golden), Is.EqualTo(bytes));
        Assert.That((map.Format, map.Rows, map.LabelsDatabases, map.UnifiesDefault), Is.EqualTo((ClusterFormat.RowsInOneGroup, golden.Rows, true, true)));
        Assert.That(map.Moves, Is.EqualTo(golden.Moves).And.One.Matches<ShardMove>(move => move is { Gathers: true }));
    }

    [Test]
    public void Write_Map_Takes12Kilobytes() => Assert.That(ShardMapFormat.Write(A.Map(members: 3)), Has.Length.LessThan(12_600));

    [Test]
    public void Read_AnyFlippedBit_Throws()
    {
        byte[] bytes = ShardMapFormat.Write(Golden);
        for (int i = 0; i < bytes.Length; i++)
        {
            bytes[i] ^= 1;
            Assert.That(() => ShardMapFormat.Read(bytes, "map"), Throws.TypeOf<CorruptionException>());
            bytes[i] ^= 1;
        }
    }

    [Test]
    public void Read_Truncated_Throws()
    {
        byte[] bytes = ShardMapFormat.Write(Golden);

        Assert.That(() => ShardMapFormat.Read(bytes.AsSpan(0, 100), "map"), Throws.TypeOf<CorruptionException>().With.Message.Contains("is truncated"));
        Assert.That(() => ShardMapFormat.Read(bytes.AsSpan(0, bytes.Length - 1), "map"), Throws.TypeOf<CorruptionException>());
    }
}
