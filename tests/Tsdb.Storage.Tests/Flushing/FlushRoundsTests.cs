using Tsdb.Storage.Flushing;

namespace Tsdb.Storage.Tests.Flushing;

public sealed class FlushRoundsTests
{
    private static readonly IOException Failure = new("Too many open files");

    // The loop is faster than the waiter: a round in flight succeeds and the next one fails. No third round follows before the retry delay.
    [Test]
    public async Task WaitUntilAsync_RoundFailsBeforeTheWaiterResumes_ReturnsItsFailureWithoutAnotherRound()
    {
        var outcomes = new Queue<Exception?>([null, Failure]);
        FlushRounds rounds = null!;
        rounds = new FlushRounds(() =>
        {
            while (outcomes.TryDequeue(out Exception? outcome))
            {
                rounds.Finish(outcome);
            }
        });

        Task<Exception?> waiting = rounds.WaitUntilAsync(() => false, CancellationToken.None);
        Assert.That(waiting.IsCompleted, Is.True);
        Assert.That(await waiting, Is.SameAs(Failure));
    }

    [Test]
    public async Task WaitUntilAsync_RoundFailsWhileTheConditionIsEvaluated_ReturnsItsFailure()
    {
        var rounds = new FlushRounds(() => { });
        Task<Exception?> waiting = rounds.WaitUntilAsync(
            () =>
            {
                rounds.Finish(Failure);
                return false;
            },
            CancellationToken.None);
        Assert.That(waiting.IsCompleted, Is.True);
        Assert.That(await waiting, Is.SameAs(Failure));
    }

    [Test]
    public async Task WaitUntilAsync_RoundFailedBeforeTheCall_WaitsForLaterOnes()
    {
        int requested = 0;
        FlushRounds rounds = null!;
        rounds = new FlushRounds(() =>
        {
            requested++;
            rounds.Finish(null);
        });
        rounds.Finish(Failure);

        Assert.That(await rounds.WaitUntilAsync(() => requested == 2, CancellationToken.None), Is.Null);
        Assert.That(requested, Is.EqualTo(2));
    }

    [Test]
    public async Task WaitUntilAsync_Closed_ReturnsTheReasonToEarlierAndLaterWaiters()
    {
        var rounds = new FlushRounds(() => { });
        Task<Exception?> earlier = rounds.WaitUntilAsync(() => false, CancellationToken.None);
        rounds.Close(Failure);
        Assert.That(await Task.WhenAll(earlier, rounds.WaitUntilAsync(() => false, CancellationToken.None)), Is.All.SameAs(Failure));
    }
}
