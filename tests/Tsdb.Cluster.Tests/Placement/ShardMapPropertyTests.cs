using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

/// <summary>Invariants that hold after any sequence of changes.</summary>
public sealed class ShardMapPropertyTests
{
    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_EachEpoch_HasOneReplicaSet(byte[] steps)
    {
        List<ShardMap> maps = MapHistory.Of(steps);

        for (int shard = 0; shard < maps[0].Shards.Length; shard++)
        {
            IEnumerable<ShardPlacement> placements = maps.Select(map => map.Shards[shard]).Distinct();
            Assert.That(placements.Select(placement => placement.Epoch), Is.Unique);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_Epochs_NeverDecrease(byte[] steps)
    {
        foreach ((ShardMap before, ShardMap after) in Pairs(steps))
        {
            Assert.That(before.Shards.Zip(after.Shards).All(pair => pair.Second.Epoch >= pair.First.Epoch), Is.True);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_NewPrimary_WasInSync(byte[] steps)
    {
        foreach ((ShardMap before, ShardMap after) in Pairs(steps))
        {
            Assert.That(before.Shards.Zip(after.Shards).All(pair => pair.First.ReplicaSet.IsInSync(pair.Second.ReplicaSet.Primary)), Is.True);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_ReplicaSets_AreValidAndContainOnlyMembers(byte[] steps)
    {
        ShardMap map = MapHistory.Of(steps)[^1];

        foreach (ReplicaSet replicas in map.Shards.Select(shard => shard.ReplicaSet).Distinct())
        {
            Assert.That(replicas.IsValid, Is.True);
            Assert.That(replicas.Count, Is.InRange(1, MapHistory.ReplicationFactor));
            Assert.That(Enumerable.Range(0, replicas.Count).Select(i => map.Find(replicas[i])), Has.None.Null);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyMap_WriteAndRead_RoundTrips(byte[] steps, long version)
    {
        ShardMap map = MapHistory.Of(steps)[^1] with { Version = version };

        ShardMap read = ShardMapFormat.Read(ShardMapFormat.Write(map), "test");

        Assert.That(read.Version, Is.EqualTo(version));
        Assert.That(read.LastNumber, Is.EqualTo(map.LastNumber));
        Assert.That(read.Members, Is.EqualTo(map.Members));
        Assert.That(read.Shards.SequenceEqual(map.Shards), Is.True);
    }

    private static IEnumerable<(ShardMap Before, ShardMap After)> Pairs(byte[] steps)
    {
        List<ShardMap> maps = MapHistory.Of(steps);
        return maps.Zip(maps.Skip(1));
    }
}
