using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

/// <summary>Invariants that hold after any sequence of changes.</summary>
public sealed class ShardMapPropertyTests
{
    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_OneEpoch_HasOnePrimaryAndTheSameCopies(byte[] steps)
    {
        List<ShardMap> maps = MapHistory.Of(steps);

        for (int shard = 0; shard < maps[0].Shards.Length; shard++)
        {
            IEnumerable<ShardPlacement> placements = maps.Select(map => map.Shards[shard]).Distinct();
            Assert.That(placements.Select(placement => placement.Epoch), Is.Unique);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_Epochs_NeverGoBack(byte[] steps)
    {
        foreach ((ShardMap before, ShardMap after) in Pairs(steps))
        {
            Assert.That(before.Shards.Zip(after.Shards).All(pair => pair.Second.Epoch >= pair.First.Epoch), Is.True);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_Primary_HadEveryAcknowledgedWriteBefore(byte[] steps)
    {
        foreach ((ShardMap before, ShardMap after) in Pairs(steps))
        {
            Assert.That(before.Shards.Zip(after.Shards).All(pair => pair.First.Copies.IsInSync(pair.Second.Copies.Primary)), Is.True);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_Copies_AreValidAndWithMembers(byte[] steps)
    {
        ShardMap map = MapHistory.Of(steps)[^1];

        foreach (ReplicaSet copies in map.Shards.Select(shard => shard.Copies).Distinct())
        {
            Assert.That(copies.IsValid, Is.True);
            Assert.That(copies.Count, Is.InRange(1, MapHistory.CopyCount));
            Assert.That(Enumerable.Range(0, copies.Count).Select(i => map.Find(copies[i])), Has.None.Null);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyMap_WrittenAndRead_IsTheSame(byte[] steps, long version)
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
