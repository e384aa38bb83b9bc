using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class MemberChangesTests
{
    [Test]
    public void Join_FirstMember_IsPrimaryOfAllShards()
    {
        ShardMap map = ShardMap.Empty.Join(A.Member("first"));

        Assert.That((map.Home.Primary!.Number, map.Home.Owned.Count, map.IsSharded), Is.EqualTo((A.Number(1), 1024, false)));
    }

    [Test]
    public void Join_NewMember_IsOutOfSyncReplica()
    {
        ReplicaSet replicas = A.Map(members: 2).Join(A.Member("third")).Home.Group.ReplicaSet;

        Assert.That(replicas.Has(A.Number(3)), Is.True);
        Assert.That(replicas.IsInSync(A.Number(3)), Is.False);
    }

    [TestCase(nameof(MemberRole.Witness))]
    [TestCase(nameof(MemberRole.Gateway))]
    public void Join_WitnessOrGateway_GetsNoReplicas(string role)
    {
        ShardMap map = A.Map(members: 2);

        ShardMap joined = map.Join(A.Member("other", Enum.Parse<MemberRole>(role)));

        Assert.That(joined.Members, Has.Length.EqualTo(3));
        Assert.That(joined.Groups, Is.EqualTo(map.Groups));
    }

    [Test]
    public void Join_ExistingMember_KeepsItsNumber()
    {
        ShardMap map = A.Map(members: 3);

        Assert.That(map.Join(map.Members[1]), Is.SameAs(map));
        Assert.That(map.Join(A.Member("node-2") with { Address = "moved:9202" }).Find(A.Number(2))!.Address, Is.EqualTo("moved:9202"));
    }

    [Test]
    public void Join_AfterALeave_GetsANewNumber()
    {
        ShardMap map = A.Map(members: 3).Leave(A.Number(3)).Join(A.Member("node-4"));

        Assert.That(map.Members.Select(member => (int)member.Number.Value), Is.EqualTo((int[])[1, 2, 4]));
        Assert.That(() => map.Join(A.Member("node-3")), Throws.TypeOf<PlacementException>().With.Message.Contains("new token"));
    }

    [Test]
    public void Join_AddressInUse_IsRejectedUntilMemberIsRemoved()
    {
        ShardMap map = A.Map(members: 3);
        Member successor = A.Member("new disk") with { Address = "node-3:9202" };

        Assert.That(
            () => map.Join(successor), Throws.TypeOf<PlacementException>().With.Message.Contains("tsdb cluster remove node-3:9202"));
        Assert.That(map.Leave(A.Number(3)).Join(successor).Members, Has.Length.EqualTo(3));
    }

    [Test]
    public void Join_NoNumbersLeft_IsRejected()
    {
        ShardMap map = A.Map(members: 1) with { LastNumber = new(MemberNumber.Max) };

        Assert.That(() => map.Join(A.Member("late")), Throws.TypeOf<PlacementException>());
    }

    [Test]
    public void Join_FullGroup_IsRejectedByNameAndAGatewayOtherwise()
    {
        ShardMap map = A.Sharded("b");

        Assert.That(() => map.Join(A.Member("x"), new GroupRequest("1")), Throws.TypeOf<PlacementException>().With.Message.Contains("already has 3 members"));
        Assert.That(map.Join(A.Member("x")).Members[^1].Role, Is.EqualTo(MemberRole.Gateway));
    }

    [Test]
    public void Join_NewGroupWithData_ClaimsOnlyShardsWithoutOwner()
    {
        var restored = new GroupRequest("c") { HasData = true, Restored = A.Shards("500-1023") };
        ShardMap map = A.Sharded("b").Rebalance(acceptsLoss: false).Settle();

        Assert.That(() => map.Join(A.Member("c"), restored), Throws.TypeOf<PlacementException>().With.Message.Contains("empty data directory"));
        map = map.Leave(A.Number(4), acceptsLoss: true).Join(A.Member("c"), restored);

        Assert.That(map.GroupOf(A.Number(5)).Owned, Is.EqualTo(A.Shards("512-1023")));
        Assert.That(map.Moves.Single(), Has.Property("Shards").EqualTo(A.Shards("0-511")).And.Property("Phase").EqualTo(MovePhase.Aborted));
    }

    [Test]
    public void Leave_VoterOfALargeCluster_IsReplaced()
    {
        ShardMap map = A.Sharded("b", "c", "d");

        Assert.That(map.Members.Select(member => member.IsVoter), Is.EqualTo((bool[])[true, true, true, true, true, false]));
        Assert.That(map.Leave(A.Number(2)).SpreadVoters(_ => true).Members.Select(member => member.IsVoter), Has.Exactly(5).True);
    }

    [Test]
    public void Leave_LastMemberOfAnOwningGroup_NeedsAcceptedLoss()
    {
        ShardMap map = A.Sharded("b").Rebalance(acceptsLoss: false).Settle();

        Assert.That(() => map.Leave(A.Number(4)), Throws.TypeOf<PlacementException>().With.Message.Contains("tsdb cluster decommission b"));
        ShardMap without = map.Leave(A.Number(4), acceptsLoss: true);

        Assert.That(() => without.Rebalance(acceptsLoss: false), Throws.TypeOf<PlacementException>().With.Message.Contains("512-1023 have no owner"));
        Assert.That(without.Rebalance(acceptsLoss: true).Home.Owned.Count, Is.EqualTo(1024));
    }

    [Test]
    public void Update_RemovedMember_IsRejected()
    {
        ShardMap map = A.Map(members: 3);
        Member removed = map.Find(A.Number(3))!;

        Assert.That(() => map.Leave(removed.Number).Update(removed), Throws.TypeOf<PlacementException>().With.Message.Contains("taken out"));
    }

    [Test]
    public void Leave_Primary_HandsOverFirst()
    {
        ShardMap map = A.Map(members: 3).Leave(A.Number(1));

        Assert.That(map.Home.Primary!.Number, Is.EqualTo(A.Number(2)));
        Assert.That(map.Home.Group.ReplicaSet.Has(A.Number(1)), Is.False);
    }

    [Test]
    public void Leave_OnlyInSyncReplica_IsRejected()
    {
        ShardMap map = A.Map(members: 1).Join(A.Member("second"));

        Assert.That(() => map.Leave(A.Number(1)), Throws.TypeOf<PlacementException>().With.Message.Contains("1024 virtual shards"));
    }

    [Test]
    public void Leave_UnknownMember_ChangesNothing()
    {
        ShardMap map = A.Map(members: 2);

        Assert.That(map.Leave(A.Number(9)), Is.SameAs(map));
    }
}
