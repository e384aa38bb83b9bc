using Tsdb.Cluster.Placement;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Tests.Placement;

/// <summary>Invariants that hold after any sequence of changes.</summary>
public sealed class ShardMapPropertyTests
{
    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_NewReplicaSet_HasALaterEpochAndAPrimaryThatWasInSync(byte[] steps)
    {
        foreach ((ShardGroup before, ShardGroup after) in Pairs(steps).SelectMany(maps => maps.Before.Groups.Join(
            maps.After.Groups, group => group.Number, group => group.Number, (before, after) => (before, after))))
        {
            Assert.That(after.Epoch, before.ReplicaSet == after.ReplicaSet ? Is.AtLeast(before.Epoch) : Is.GreaterThan(before.Epoch));
            Assert.That(before.ReplicaSet.IsInSync(after.ReplicaSet.Primary), Is.True);
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void AnyChanges_EachDataNode_IsInOneValidReplicaSet(byte[] steps)
    {
        ShardMap map = MapHistory.Of(steps)[^1];

        Assert.That(map.Groups.All(group => group.ReplicaSet is { IsValid: true, Count: > 0 and <= ShardGroup.MaxMembers }), Is.True);
        Assert.That(
            map.Groups.SelectMany(group => Enumerable.Range(0, group.ReplicaSet.Count).Select(i => map.Find(group.ReplicaSet[i]))),
            Is.EquivalentTo(map.Members.Where(member => member.Role == MemberRole.Data)));
    }

    [FsCheck.NUnit.Property(MaxTest = 100, EndSize = 400)]
    public void AnyChanges_Owner_ChangesOnlyByTheCommitOfAFencedMove(byte[] steps)
    {
        foreach ((ShardMap before, ShardMap after) in Pairs(steps))
        {
            ShardAssignment expected = before.Moves.Where(move => move.Phase == MovePhase.Fenced && after.FindMove(move.Id)?.Phase == MovePhase.Committed)
                .Aggregate(before.Owners, (owners, move) => owners.With(move.Shards, move.To));

            Assert.That(after.Owners.Parts.SequenceEqual(expected.Parts), Is.True);
            Assert.That(ShardSet.Of(after.Moves.SelectMany(move => move.Shards.Shards)).Count, Is.EqualTo(after.Moves.Sum(move => move.Shards.Count)));
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 50, EndSize = 400)]
    public void AnyMap_Rebalanced_HasEqualShares(byte[] steps)
    {
        ShardMap map = MapHistory.Of(steps)[^1].Cancel().Rebalance(acceptsLoss: false).Settle();

        int[] shares = [.. map.Views.Where(group => !group.Group.IsDecommissioned).Select(group => group.Owned.Count)];
        Assert.That(shares.Sum(), Is.EqualTo(VirtualShard.Count));
        Assert.That(shares.Max() - shares.Min(), Is.AtMost(1));
    }

    [Test]
    public void Cancel_DecommissionWithoutAPlan_EndsIt() => AnyMap_Rebalanced_HasEqualShares(
    [
        1, 0, 1, 0, 1, 0, 1, 0, 127, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 3, 10, 5, 221, 23, 106, 81, 55, 71, 36, 230, 18, 17, 149, 108, 3, 149, 226, 77, 219,
        20, 78, 209, 73, 161, 57,
    ]);

    [FsCheck.NUnit.Property(MaxTest = 100, EndSize = 400)]
    public void AnyMap_WriteAndRead_RoundTrips(byte[] steps, long version)
    {
        ShardMap map = MapHistory.Of(steps)[^1] with { Version = version };

        ShardMap read = ShardMapFormat.Read(ShardMapFormat.Write(map), "test");

        Assert.That((read.Version, read.LastNumber, read.LastGroup, read.LastMove), Is.EqualTo((version, map.LastNumber, map.LastGroup, map.LastMove)));
        Assert.That(read.Members, Is.EqualTo(map.Members));
        Assert.That(read.Groups, Is.EqualTo(map.Groups));
        Assert.That(read.Moves, Is.EqualTo(map.Moves));
        Assert.That(read.Owners.Parts.Concat(read.Plan.Parts), Is.EqualTo(map.Owners.Parts.Concat(map.Plan.Parts)));
    }

    private static IEnumerable<(ShardMap Before, ShardMap After)> Pairs(byte[] steps)
    {
        List<ShardMap> maps = MapHistory.Of(steps);
        return maps.Zip(maps.Skip(1));
    }
}
