using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class ReplicaChangesTests
{
    [Test]
    public void SetSync_StaleEpoch_ChangesNothing()
    {
        ShardMap map = A.Map(members: 3);
        ShardEpoch[] known = [.. A.ShardsOfPrimary(map, A.Number(1))];
        ShardMap later = map.FailOver(A.Number(2));

        Assert.That(later.SetSync(A.Number(3), isInSync: false, known), Is.SameAs(later));
    }

    [Test]
    public void SetSync_SomeShards_LeavesTheOthers()
    {
        ShardMap map = A.Map(members: 3);

        ShardMap changed = map.SetSync(A.Number(3), isInSync: false, A.ShardsOfPrimary(map, A.Number(1)).Take(10));

        Assert.That(changed.Shards.Count(shard => !shard.ReplicaSet.IsInSync(A.Number(3))), Is.EqualTo(10));
    }

    [Test]
    public void FailOver_FormerPrimary_StaysInSync()
    {
        ShardMap map = A.Map(members: 3).FailOver(A.Number(3));

        Assert.That(map.CountPrimaries()[A.Number(3)], Is.EqualTo(1024));
        Assert.That(map.Replicas.Where(map.IsInSync).Select(replica => replica.Number), Is.EqualTo(new[] { A.Number(1), A.Number(2) }));
    }

    [Test]
    public void ForcePrimary_OutOfSyncReplica_IsTheOnlyOneInSync()
    {
        ShardMap map = A.Map(members: 2).Join(A.Member("third"), replicationFactor: 3).ForcePrimary(A.Number(3));

        Assert.That(map.Primary!.Number, Is.EqualTo(A.Number(3)));
        Assert.That(map.Replicas.Select(map.IsInSync), Is.EqualTo((bool[])[false, false]));
    }

    [Test]
    public void Drain_Primary_PrefersAReplicaThatIsNotDrained()
    {
        ShardMap map = A.Map(members: 3).Drain(A.Number(2)).Drain(A.Number(1));

        Assert.That(map.CountPrimaries()[A.Number(3)], Is.EqualTo(1024));
    }

    [Test]
    public void Drain_Member_StaysInSync()
    {
        ShardMap map = A.Map(members: 3).Drain(A.Number(1));

        Assert.That(map.CountPrimaries(), Does.Not.ContainKey(A.Number(1)));
        Assert.That(map.Shards.All(shard => shard.ReplicaSet.IsInSync(A.Number(1))), Is.True);
    }
}
