using System.Collections.Concurrent;
using Tsdb.Storage.Recovery;

namespace Tsdb.Storage.Tests.Recovery;

public sealed class RecoveryWorkersTests
{
    [Test]
    public void ForEach_BlockingSteps_RunsAtMostOnePerProcessor()
    {
        int count = 4 * Environment.ProcessorCount, running = 0;
        var concurrency = new ConcurrentBag<int>();

        RecoveryWorkers.ForEach(count, Step, CancellationToken.None);

        Assert.That(concurrency, Has.Count.EqualTo(count).And.All.LessThanOrEqualTo(Environment.ProcessorCount));

        void Step(int index)
        {
            concurrency.Add(Interlocked.Increment(ref running));
            SpinWait.SpinUntil(() => Volatile.Read(ref running) > Environment.ProcessorCount, TimeSpan.FromMilliseconds(50));
            Interlocked.Decrement(ref running);
        }
    }
}
