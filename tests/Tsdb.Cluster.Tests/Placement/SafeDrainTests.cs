using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class SafeDrainTests
{
    [Test]
    public void DrainIfSafe_OneVoterOfEachGroup_TheThirdWaitsForARestart()
    {
        ShardMap map = Drain(Drain(ThreeGroups(), 1), 4);

        Assert.That(map.Home.Primary!.Number, Is.Not.EqualTo(A.Number(1)));
        Assert.That(() => Drain(map, 5), Throws.TypeOf<PlacementException>().With.Message.Contains("cannot stop yet: the quorum would have 2 of 3"));
        Assert.That(Drain(map, 7).Find(A.Number(7))!.IsDrained, "a non-voter");
        Assert.That(Drain(map, 4, down: 2), Is.SameAs(map), "a retry");
        Assert.That(Drain(map.Update(map.Find(A.Number(1))! with { IsDrained = false }), 5).Find(A.Number(5))!.IsDrained);
        Assert.Throws<PlacementException>(() => Drain(Drain(ThreeGroups(), 4), 5, down: 1));
    }

    [Test]
    public void DrainIfSafe_PeerDrainedDownOrOutOfSync_KeepsTheMinimumOfCopies()
    {
        ShardMap map = ThreeGroups();
        ShardMap lagging = map.SetSync(A.Number(8), isInSync: false, map.GroupOf(A.Number(8)).Epoch);

        Assert.That(() => Drain(Drain(map, 8), 6), Throws.TypeOf<PlacementException>().With.Message.Contains("shard group b would have 1 of 2"));
        Assert.Throws<PlacementException>(() => Drain(map, 6, down: 8));
        Assert.Throws<PlacementException>(() => Drain(lagging, 6));
        Assert.That(Drain(lagging, 8, down: 6).Find(A.Number(8))!.IsDrained, "no write depends on a node that is out of sync");
    }

    // Members 1 to 5 vote. The groups are 1, 2, 3; 4, 6, 8; and 5, 7, 9.
    private static ShardMap ThreeGroups()
    {
        ShardMap joined = "bcbcbc".Index().Aggregate(A.Map(members: 3), (map, node) => map.Join(A.Member($"n{node.Index}"), new GroupRequest($"{node.Item}")));
        return joined.Members.Aggregate(joined, (map, member) =>
            map.Update(member with { IsNonVoter = member.Number.Value > 5 }).SetSync(member.Number, isInSync: true, map.GroupOf(member.Number).Epoch));
    }

    private static ShardMap Drain(ShardMap map, int member, int down = 0) =>
        map.DrainIfSafe(A.Number(member), minInSync: 2, other => other.Value != down, other => other.Value != down);
}
