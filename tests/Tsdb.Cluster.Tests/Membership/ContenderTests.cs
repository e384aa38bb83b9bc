using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Tests.Membership;

public sealed class ContenderTests
{
    [Test]
    public void Best_LaterTerm_WinsOverALongerTail() => AssertWins(At(1, term: 7, 100), At(2, term: 4, 9000));

    [Test]
    public void Best_EqualPositions_IsTheFirst() => Assert.That(Contender.Best([At(2, 1, 500, 600), At(1, 1, 500, 600)]).Number.Value, Is.EqualTo(2));

    [Test]
    public void Best_PrimaryLostRecordsOfOneShard_IsTheSameReplicaAtEveryNode()
    {
        Contender primary = At(1, 1, 400, 9000);
        primary.State.Position.IsOwn = true;

        AssertWins(At(2, 1, 500, 600), primary, At(3, 1, 300, 8000));
    }

    [Test]
    public void Best_ReplicasAheadInDifferentShards_IsTheSameAtEveryNode() => AssertWins(At(1, 1, 400, 900), At(2, 1, 500, 600));

    [Test]
    public void Best_ReplicasAheadInDifferentShards_IsTheInSyncOne() => AssertWins(At(2, 1, 500, 600), At(1, 1, 400, 900) with { IsInSync = false });

    [Test]
    public void Best_InSyncNodeWasReverted_IsTheOutOfSyncNodeAheadOfIt() => AssertWins(At(2, 1, 500, 600) with { IsInSync = false }, At(1, 1, 400, 600));

    [Test]
    public void Best_LongestWalIsBeingReplayed_IsTheCurrentNode()
    {
        Contender current = At(1, 1, 400);
        (current.State.IsCurrent, current.State.IsConsistent) = (true, true);

        AssertWins(current, At(2, 1, 500));
    }

    [TestCase(1u, 500, ExpectedResult = false)]
    [TestCase(1u, 501, ExpectedResult = true)]
    [TestCase(2u, 100, ExpectedResult = true)]
    [TestCase(0u, 900, ExpectedResult = false)]
    public bool LacksWritesOf_NodeThatIsAhead_DependsOnItsHighWatermark(uint term, int committed)
    {
        Contender other = At(2, term, 900);
        other.State.Position.Committed.Add(new Place { Segment = 1, OffsetBytes = committed });
        return At(1, 1, 500).LacksWritesOf(other);
    }

    private static void AssertWins(Contender winner, params Contender[] others)
    {
        Contender[] all = [winner, .. others];
        for (int first = 0; first < all.Length; first++)
        {
            Assert.That(Contender.Best([.. all[first..], .. all[..first]]), Is.SameAs(winner));
        }
    }

    private static Contender At(ushort number, ulong term, params long[] offsets)
    {
        IEnumerable<Place> ends = offsets.Select(offset => new Place { Segment = 1, OffsetBytes = offset });
        var position = new ReplicaPosition { Log = $"wal-{term}", Term = term, Places = { ends } };
        return new Contender(new MemberNumber(number), new MemberState { Position = position }, IsInSync: true);
    }
}
