using System.Diagnostics;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>Real servers reach a quorum on a starved machine, and keep it when a zone fails.</summary>
[NonParallelizable]
public sealed class QuorumTests
{
    [Test]
    public async Task Formations_BesideFourBusyLoops_ReachAQuorumAndKeepItAcrossARestart()
    {
        LongForm.Require();
        using var stop = new CancellationTokenSource();
        Task[] loops = [.. Enumerable.Range(0, 4).Select(_ => Task.Factory.StartNew(Spin, default, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
        try
        {
            int count = TestSize.Of(quick: 0, full: 50, "TSDB_FORMATIONS");
            await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 3 }, async (round, _) =>
            {
                int[] numbers = [.. Enumerable.Range(1, 2 + (round % 2))];
                await using var cluster = new ClusterHarness();
                await cluster.StartAsync(numbers);
                await Task.WhenAll(numbers.Select(cluster.KillAsync));
                await Task.WhenAll(numbers.Select(number => cluster.StartAsync(number)));
                Assert.That(await cluster.Servers[2].WriteAsync("m v=1"), Is.EqualTo(204), cluster.Describe);
            });
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(loops);
        }

        void Spin()
        {
            while (!stop.IsCancellationRequested)
            {
                Thread.SpinWait(1000);
            }
        }
    }

    [Test]
    public async Task TwoGroupsInThreeZones_AnyZoneIsKilled_WritesResumeWithin10Seconds([Range(1, 3)] int seed)
    {
        const int Series = 100;
        LongForm.Require();
        string[] members = ["a1", "b1", "c1", "a2", "b2", "c2"];
        new Random(seed).Shuffle(members);
        await using var cluster = new ClusterHarness();
        foreach ((int index, string member) in members.Index())
        {
            await cluster.StartAsync(index, "--cluster-zone", member[..1], "--cluster-group", member[1..]);
        }

        await cluster.MoveAsync(0, "rebalance");
        int second = 0;
        foreach (char zone in "abc")
        {
            await cluster.WaitUntilInSyncAsync();
            int[] lost = [.. members.Index().Where(member => member.Item[0] == zone).Select(member => member.Index)];
            int survivor = cluster.Servers.Keys.Except(lost).First();
            await WriteAsync(survivor);

            var outage = Stopwatch.StartNew();
            await Task.WhenAll(lost.Select(cluster.KillAsync));
            await WriteAsync(survivor);

            await TestContext.Out.WriteLineAsync($"{string.Join(' ', members)} without zone {zone}: {outage.Elapsed.TotalSeconds:f1} s");
            Assert.That(outage.Elapsed.TotalSeconds, Is.LessThan(10), cluster.Describe);
            Assert.That(await cluster.Servers[survivor].QueryNumberAsync("sum(count_over_time(m_v[1h]))", 1_700_000_100), Is.EqualTo(second * Series));
            await Task.WhenAll(lost.Select(number => cluster.StartAsync(number)));
        }

        async Task WriteAsync(int number)
        {
            second++;
            string lines = string.Join('\n', Enumerable.Range(0, Series).Select(i => $"m,i={i} v=1 {1_700_000_000 + second}000000000"));
            Assert.That(await cluster.Servers[number].WriteAsync(lines), Is.EqualTo(204), cluster.Describe);
        }
    }
}
