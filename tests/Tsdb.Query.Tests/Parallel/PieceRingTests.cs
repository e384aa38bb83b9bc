using Tsdb.Query.Parallel;

namespace Tsdb.Query.Tests.Parallel;

public sealed class PieceRingTests
{
    [Test]
    public void TryClaim_RingFull_FailsUntilSlotIsReleased()
    {
        var ring = new PieceRing<string>(["a", "b"], pieceCount: 3);

        Assert.That(Begin(ring), Is.EqualTo(new[] { 0, 1 }));
        ring.ReleaseUpTo(1);
        Assert.That(Begin(ring), Is.EqualTo(new[] { 2 }));
        ring.ReleaseUpTo(3);
        Assert.That(Begin(ring), Is.Empty, "all pieces are claimed");
        Assert.That((ring[0], ring[1], ring[2]), Is.EqualTo(("a", "b", "a")));
    }

    [Test]
    public void End_WorkerRunning_SucceedsAfterItLeaves()
    {
        var ring = new PieceRing<string>(["a", "b"], pieceCount: 2);
        ring.AddScheduled();
        ring.AddScheduled();

        Assert.That(ring.TryJoin(), Is.True);
        Assert.That(ring.End(), Is.False);
        Assert.That(ring.TryJoin(), Is.False, "no worker starts after the ring is closed");
        ring.Leave();
        Assert.That(ring.End(), Is.True);
        Assert.That(ring.Workers, Is.Zero);
    }

    private static List<int> Begin(PieceRing<string> ring)
    {
        var begun = new List<int>();
        while (ring.TryClaim(out int piece))
        {
            begun.Add(piece);
        }

        return begun;
    }
}
