using Microsoft.Extensions.Time.Testing;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Tests.Compaction;

public sealed class CompactionThrottleTests
{
    [TestCase(0, 0, ExpectedResult = true)]
    [TestCase(1, 0, ExpectedResult = false)]
    [TestCase(2, 1, ExpectedResult = false)]
    [TestCase(2, 2, ExpectedResult = true)]
    public bool PauseDue_DuringWrites_PausesUnlessUnthrottled(int begun, int ended)
    {
        var time = new FakeTimeProvider();
        var sequence = new SequenceCounter();
        var throttle = new CompactionThrottle(sequence, time);
        for (int i = 0; i < begun; i++)
        {
            throttle.BeginUnthrottled();
        }

        for (int i = 0; i < ended; i++)
        {
            throttle.EndUnthrottled();
        }

        sequence.Next();
        time.Advance(TimeSpan.FromSeconds(1));
        return throttle.PauseDue() > TimeSpan.Zero;
    }

    [Test]
    public void PauseDue_AfterALongStall_IsShort()
    {
        var time = new FakeTimeProvider();
        var sequence = new SequenceCounter();
        var throttle = new CompactionThrottle(sequence, time);
        sequence.Next();
        time.Advance(TimeSpan.FromHours(1));
        Assert.That(throttle.PauseDue(), Is.LessThan(TimeSpan.FromSeconds(3)));
    }
}
