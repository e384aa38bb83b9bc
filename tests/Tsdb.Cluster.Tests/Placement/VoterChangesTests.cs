using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class VoterChangesTests
{
    // Each member is its zone and its group.
    [TestCase("a1 b1 c1 a2 b2 c2", 1)]
    [TestCase("a1 a2 a3 b1 c2 b3", 0)]
    [TestCase("a1 a2 a3 a4 b1 c2", 0)]
    [TestCase("a1 b1 c1 a2 b2 c2 a3 b3 c3", 0)]
    [TestCase("a1 b1 a2 b2 a3 b3", 1)]
    public void SpreadVoters_AnyJoinOrder_LeavesTheFewestSinglePoints(string members, int unavoidable)
    {
        for (int seed = 0; seed < 40; seed++)
        {
            string[] order = members.Split(' ');
            new Random(seed).Shuffle(order);
            ShardMap map = order.Aggregate(ShardMap.Empty, (rest, name) => Spread(Join(rest, name), _ => true));

            Assert.That(SinglePoint.In(map, _ => 0).Count(), Is.EqualTo(unavoidable), string.Join(' ', order));
            Assert.That(map.Voters.Count(), Is.InRange(3, 5));
        }
    }

    [Test]
    public void SpreadVoters_MembersAreDown_KeepsTheQuorumAtEachStep()
    {
        ShardMap map = Map("a1 a2 a3 b1 c2 a4 b4");
        foreach (Member[] down in from one in map.Members from other in map.Members select new[] { one, other })
        {
            Spread(map, member => !down.Any(lost => lost.Id == member.Id));
        }
    }

    [Test]
    public void SinglePoints_NameEachZoneAndGroupWithItsCost() => Assert.That(
        SinglePoint.In(Map("a1 b1 b1' b2").Rebalance(acceptsLoss: false).Settle(), group => group.Name == "1" ? 2 : 1).Select(point => $"{point}"),
        Is.EqualTo((string[])[
            "The loss of zone b would cost the quorum.",
            "The loss of zone b would cost the writes of shard group 1.",
            "The loss of zone b would cost all copies of shard group 2.",
            "The loss of group 1 would cost the quorum."]));

    private static ShardMap Map(string members) => members.Split(' ').Aggregate(ShardMap.Empty, Join);

    private static ShardMap Join(ShardMap map, string name) => map.Join(A.Member(name) with { Zone = name[..1] }, new(name[1..2]));

    private static ShardMap Spread(ShardMap map, Func<Member, bool> isUp)
    {
        for (int step = 0; map.SpreadVoters(isUp) is var next && !ReferenceEquals(next, map); step++, map = next)
        {
            Assert.That(step, Is.LessThan(10));
            Assert.That(next.Members.Except(map.Members).Count(), Is.EqualTo(1));
            Assert.That(2 * next.Voters.Count(isUp), Is.GreaterThan(next.Voters.Count()));
        }

        return map;
    }
}
