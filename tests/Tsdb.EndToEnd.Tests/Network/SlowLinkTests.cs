using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.EndToEnd.Tests.Tiering;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Network;

/// <summary>A tier in a real SeaweedFS behind a link of 10 Mbit/s and 20 ms each way.</summary>
[NonParallelizable]
public sealed class SlowLinkTests
{
    private const int Blocks = 40;
    private const int Metrics = 4;
    private const int SamplesPerWrite = 160_000; // about 1 MB in a block
    private const int WritesOfLargeBlock = 18;

    [Test]
    public async Task Tier_FortyBlocks_EverySyncAndColdQuerySucceeds()
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        await using SeaweedProcess store = await History.StartStoreAsync();
        using var link = new SlowLink(store.Port, 10e6, 20.Milliseconds());
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory.Path, [.. store.Flags().Select(flag => flag == store.Endpoint ? $"http://{link.Address}" : flag)]);
        var random = new Random(1);

        await HealthWatch.DuringAsync(server, async () =>
        {
            for (int block = 0; block < Blocks; block++)
            {
                for (int write = 0; write < (block == 0 ? WritesOfLargeBlock : 1); write++)
                {
                    long start = History.StartSeconds + (block * 8 * History.DaySeconds);
                    await server.SendAsync("POST /write?precision=s", ShardedCluster.Lines(
                        SamplesPerWrite, i => FormattableString.Invariant($"m{i % Metrics},id={write} value={random.NextDouble()} {start + (i * 4)}")));
                }

                if (block % 3 == 0)
                {
                    await server.SyncAsync();
                    Assert.That(await server.TierAsync("tieredBlocks"), Is.EqualTo(block + 1));
                    Assert.That(await server.TierAsync("tieredBytes"), Is.GreaterThan(17 << 20));
                }
            }

            // Each query has 16 requests in flight. The quantile makes it read every sample.
            double[] counts = await Task.WhenAll(Enumerable.Range(0, Metrics).Select(metric => server.NumberAsync(
                $"sum(count_over_time(m{metric}[1y]) + 0 * quantile_over_time(0.5, m{metric}[1y]))", History.StartSeconds + (360 * History.DaySeconds))));
            Assert.That(counts.Sum(), Is.EqualTo((Blocks - 1 + WritesOfLargeBlock) * SamplesPerWrite));
        });

        TestContext.Out.WriteLine($"The link carried {link.ForwardedBytes / 1e6:F0} MB for {await server.TierAsync("tieredBytes") / 1e6:F0} MB of blocks.");
        Assert.That(await server.MetricAsync("tier_errors"), Is.Zero, server.Output);
    }
}
