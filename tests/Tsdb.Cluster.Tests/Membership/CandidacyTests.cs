using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Tests.Membership;

public sealed class CandidacyTests
{
    [Test]
    public void IsAhead_LaterTerm_WinsOverALongerTail()
    {
        ReplicaPosition later = At("new", term: 7, 100);
        ReplicaPosition longer = At("old", term: 4, 9000);

        Assert.That((Candidacy.IsAhead(later, longer), Candidacy.IsAhead(longer, later)), Is.EqualTo((true, false)));
    }

    [Test]
    public void IsAhead_EqualPositions_NeitherIs() => Assert.That(Candidacy.IsAhead(At("a", 1, 500, 600), At("a", 1, 500, 600)), Is.False);

    [Test]
    public void IsAhead_PrimaryLostRecordsOfOneShard_TheReplicaWins()
    {
        ReplicaPosition primary = At("a", 1, 400, 9000);
        primary.IsOwn = true;
        ReplicaPosition replica = At("a", 1, 500, 600);

        Assert.That((Candidacy.IsAhead(replica, primary), Candidacy.IsAhead(primary, replica)), Is.EqualTo((true, false)));
    }

    [Test]
    public void IsAhead_ReplicasAheadInDifferentShards_ExactlyOneIs()
    {
        ReplicaPosition one = At("a", 1, 400, 900);
        ReplicaPosition other = At("a", 1, 500, 600);

        Assert.That((Candidacy.IsAhead(one, other), Candidacy.IsAhead(other, one)), Is.EqualTo((true, false)));
    }

    private static ReplicaPosition At(string log, ulong term, params long[] offsets) =>
        new() { Log = log, Term = term, Places = { offsets.Select(offset => new Place { Segment = 1, OffsetBytes = offset }) } };
}
