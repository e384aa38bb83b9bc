using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class MemberChangesTests
{
    [Test]
    public void Join_FirstMember_IsPrimaryOfAllShards()
    {
        ShardMap map = ShardMap.Empty.Join(A.Member("first"), replicationFactor: 3);

        Assert.That(map.Shards, Has.All.EqualTo(new ShardPlacement(1, ReplicaSet.Of(A.Number(1)))));
    }

    [Test]
    public void Join_NewMember_IsOutOfSyncReplica()
    {
        ReplicaSet replicas = A.Map(members: 2).Join(A.Member("third"), replicationFactor: 3).Shards[0].ReplicaSet;

        Assert.That(replicas.Has(A.Number(3)), Is.True);
        Assert.That(replicas.IsInSync(A.Number(3)), Is.False);
    }

    [TestCase(nameof(MemberRole.Witness))]
    [TestCase(nameof(MemberRole.Gateway))]
    public void Join_WitnessOrGateway_GetsNoReplicas(string role)
    {
        ShardMap map = A.Map(members: 2);

        ShardMap joined = map.Join(A.Member("other", Enum.Parse<MemberRole>(role)), replicationFactor: 3);

        Assert.That(joined.Members, Has.Length.EqualTo(3));
        Assert.That(joined.Shards, Is.EqualTo(map.Shards));
    }

    [Test]
    public void Join_ExistingMember_KeepsItsNumber()
    {
        ShardMap map = A.Map(members: 3);

        Assert.That(map.Join(map.Members[1], replicationFactor: 3), Is.SameAs(map));
        Assert.That(map.Join(A.Member("node-2") with { Address = "moved:9202" }, replicationFactor: 3).Find(A.Number(2))!.Address, Is.EqualTo("moved:9202"));
    }

    [Test]
    public void Join_AfterALeave_GetsANewNumber()
    {
        ShardMap map = A.Map(members: 3).Leave(A.Number(3)).Join(A.Member("node-4"), replicationFactor: 3);

        Assert.That(map.Members.Select(member => (int)member.Number.Value), Is.EqualTo((int[])[1, 2, 4]));
        Assert.That(() => map.Join(A.Member("node-3"), replicationFactor: 3), Throws.TypeOf<PlacementException>().With.Message.Contains("new token"));
    }

    [Test]
    public void Join_AddressInUse_IsRejectedUntilMemberIsRemoved()
    {
        ShardMap map = A.Map(members: 3);
        Member successor = A.Member("new disk") with { Address = "node-3:9202" };

        Assert.That(
            () => map.Join(successor, replicationFactor: 3), Throws.TypeOf<PlacementException>().With.Message.Contains("tsdb cluster remove node-3:9202"));
        Assert.That(map.Leave(A.Number(3)).Join(successor, replicationFactor: 3).Members, Has.Length.EqualTo(3));
    }

    [Test]
    public void Join_NoNumbersLeft_IsRejected()
    {
        ShardMap map = A.Map(members: 1) with { LastNumber = new(MemberNumber.Max) };

        Assert.That(() => map.Join(A.Member("late"), replicationFactor: 3), Throws.TypeOf<PlacementException>());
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

        Assert.That(map.CountPrimaries(), Is.EquivalentTo(new Dictionary<MemberNumber, int> { [A.Number(2)] = 512, [A.Number(3)] = 512 }));
        Assert.That(map.Shards.Any(shard => shard.ReplicaSet.Has(A.Number(1))), Is.False);
    }

    [Test]
    public void Leave_OnlyInSyncReplica_IsRejected()
    {
        ShardMap map = A.Map(members: 1).Join(A.Member("second"), replicationFactor: 3);

        Assert.That(() => map.Leave(A.Number(1)), Throws.TypeOf<PlacementException>().With.Message.Contains("1024 virtual shards"));
    }

    [Test]
    public void Leave_UnknownMember_ChangesNothing()
    {
        ShardMap map = A.Map(members: 2);

        Assert.That(map.Leave(A.Number(9)), Is.SameAs(map));
    }
}
