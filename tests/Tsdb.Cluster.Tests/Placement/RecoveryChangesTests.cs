using Tsdb.Cluster.Placement;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Tests.Placement;

/// <summary>The survivors' newest map has a move of the shards 0 to 9 from group 1 to group b, whose outcome they do not know.</summary>
public sealed class RecoveryChangesTests
{
    [TestCase(false, "0-1023", "", "0-1023", "")]
    [TestCase(true, "0-1023", "", "0-1023", "")]
    [TestCase(true, "0-1023", "0-9", "10-1023", "0-9")]
    [TestCase(false, "20-1023", "0-19", "20-1023", "0-19")]
    [TestCase(false, null, "0-9", "", "0-9")]
    public void Recover_GivesShardsToTheirHolderAndDeletesNothing(bool isFenced, string? atSource, string atDestination, string first, string second)
    {
        ShardMap map = A.Sharded("b").PlanMove(A.Shards("0-9"), "b").StartMoves(_ => true).Advance(1, MovePhase.Following);
        map = isFenced ? map.Advance(1, MovePhase.Fenced) : map;
        Survivor[] survivors = [Holding("b", atDestination), .. atSource is null ? [] : new[] { Holding("node-3", atSource) }];

        ShardMap recovered = map.Recover(survivors, A.Number(4));

        Assert.That(($"{recovered.Owners.ShardsOf(new(1))}", $"{recovered.Owners.ShardsOf(new(2))}"), Is.EqualTo((first, second)));
        Assert.That(recovered.Views.Select(group => group.Primary!.Address), Is.EquivalentTo(survivors.Select(one => one.Address)));
        Assert.That((recovered.IsSettled, recovered.Generation, recovered.Removed.Length), Is.EqualTo((true, 1L, 4 - survivors.Length)));
    }

    private static Survivor Holding(string name, string shards) =>
        new(A.Member(name).Id, $"moved-{name}:1") { Held = shards.Length == 0 ? ShardSet.Empty : A.Shards(shards) };
}
