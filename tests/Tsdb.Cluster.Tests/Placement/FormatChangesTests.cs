using Tsdb.Cluster.Placement;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class FormatChangesTests
{
    private static readonly Member Upgraded = A.Member("upgraded") with { Version = "0.8.0" };

    private static ShardMap Old => A.Sharded("b", "c").Rebalance(acceptsLoss: false).Settle();

    [Test]
    public void RaiseFormat_UntilTheLastMemberIsUpgraded_ChangesNothing()
    {
        ShardMap map = Old.Upgraded();
        ShardMap mixed = map.Update(map.Members[^1] with { Version = "0.7.0" });

        Assert.That(mixed.RaiseFormat().GatherRows(_ => true), Is.SameAs(mixed));
        Assert.That(map.RaiseFormat().Format, Is.EqualTo(ClusterFormat.RowsInOneGroup));
        Assert.That(() => map.RaiseFormat().Join(mixed.Members[^1]), Throws.TypeOf<PlacementException>().With.Message.Contains("runs release 0.7.0"));
    }

    [Test]
    public void GatherRows_ThreeGroups_MovesBetweenEachPairOnce()
    {
        List<string> pairs = [];
        ShardMap map = Old.Upgraded().RaiseFormat().GatherRows(_ => true);
        for (; map.IsGathering; map = map.Settle().GatherRows(_ => true))
        {
            pairs.Add($"{map.ViewOf(map.Moves.Single().From).Name}{map.ViewOf(map.Moves.Single().To).Name}");
        }

        Assert.That(string.Join(' ', pairs), Is.EqualTo("1b 1c b1 bc c1 cb"));
        Assert.That(map.Owners.Parts, Is.EqualTo(Old.Owners.Parts));
    }

    [Test]
    public void Plan_DuringAMoveThatGathers_WaitsForIt()
    {
        ShardMap planned = Old.Upgraded().RaiseFormat().GatherRows(_ => true).Decommission("c");

        Assert.That(planned.StartMoves(_ => true).Moves, Is.EqualTo(planned.Moves));
        Assert.That(planned.Settle().Views.Select(group => group.Owned.Count), Is.EqualTo([512, 512, 0]));
    }

    [Test]
    public void SecondGroup_OfUpgradedMembers_NeedsNoGathering() =>
        Assert.That(A.Map(members: 1).Upgraded().Join(Upgraded, new GroupRequest("b")).Rows, Is.EqualTo(RowPlacement.ByRow));

    [Test]
    public void Join_RestoredGroups_MustHaveOnePlacement([Values] bool isFirstByRow)
    {
        (RowPlacement own, RowPlacement other) = isFirstByRow ? (RowPlacement.ByRow, RowPlacement.BySeries) : (RowPlacement.BySeries, RowPlacement.ByRow);
        ShardMap first = ShardMap.Empty.Join(Upgraded, Restored("a", "0-511", own));
        Member second = A.Member("second") with { Version = "0.8.0" };

        Assert.That(first.Settle().GatherRows(_ => true).Rows, Is.EqualTo(own), "a group is missing");
        Assert.That(first.Join(second, Restored("b", "512-1023", own)).Owners.ShardsOf(default).Count, Is.Zero);
        Assert.That(() => first.Join(second, Restored("b", "512-1023", other)), Throws.TypeOf<PlacementException>().With.Message.Contains("lack fields"));

        static GroupRequest Restored(string name, string shards, RowPlacement placement) =>
            new(name) { HasData = true, Restored = A.Shards(shards).In(placement) };
    }
}
