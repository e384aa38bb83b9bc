using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>The WAL that nodes retain for each other stays bounded under steady writes.</summary>
[NonParallelizable]
public sealed class RetainedWalTests
{
    private const int SamplesPerWrite = 15_000; // about 100 KB of WAL
    private const long LimitBytes = 8 << 20;

    private SimulatedCluster _cluster = null!;
    private int _writes;

    [TearDown]
    public void Stop() => _cluster.Dispose();

    [Test]
    public void Replica_StillHoldsTheLastGenerationAtEachFlush_ReleasesThoseBefore()
    {
        _cluster = new SimulatedCluster(2, seed: 1);
        SimulatedServer replica = _cluster.Servers[1];
        Write(seconds: 1);
        string[] first = SegmentsOf(replica);

        for (int round = 0; round < 4; round++)
        {
            Write(seconds: 25, samples: 10);
            Task flush = replica.Running!.Database!.Storage.FlushAsync(CancellationToken.None);
            _cluster.RunUntil(() => flush.IsCompleted, "the flush hangs");
        }

        Assert.That(first, Is.Not.Empty);
        Assert.That(SegmentsOf(replica).Intersect(first), Is.Empty);
    }

    [TestCase("none")]
    [TestCase("replica")]
    [TestCase("primary")]
    public void SizeLimit_NodeIsAbsent_BoundsTheWalOfTheOthers(string absent)
    {
        _cluster = new SimulatedCluster(3, seed: 1, storage: new StorageOptions { RetentionBytes = LimitBytes });
        Write(seconds: 3);
        if (absent != "none")
        {
            _cluster.Servers[absent == "primary" ? 0 : 2].Crash(CrashSurvivors.SyncedOnly, seed: 0);
        }

        long peakBytes = 0;
        for (int second = 0; second < 60; second++)
        {
            Write(seconds: 1);
            peakBytes = Math.Max(peakBytes, _cluster.Servers.Max(server => server.Disk.UsedBytes($"{SimulatedServer.DataPath}/wal")));
        }

        Assert.That(peakBytes, Is.LessThan(LimitBytes / 2));
        _cluster.Heal(); // until every node is in sync again
    }

    private static string[] SegmentsOf(SimulatedServer server)
    {
        const string shard = $"{SimulatedServer.DataPath}/wal/0000";
        return [.. server.Disk.List(shard).Where(name => name.EndsWith(".log", StringComparison.Ordinal))];
    }

    private void Write(int seconds, int samples = SamplesPerWrite)
    {
        for (int second = 0; second < seconds; second++)
        {
            var random = new Random(++_writes);
            var batch = new SampleBatch();
            for (int i = 0; i < samples; i++)
            {
                batch.Add(LabelSet.OfMetric("m", ("i", $"{i % 10}")), _cluster.Time.GetUtcNow().AddMicroseconds(i), random.NextDouble());
            }

            _cluster.RunUntil(WriteAsync(batch), "the write is not acknowledged");
            _cluster.Run(TimeSpan.FromSeconds(1));
        }
    }

    private async Task<bool> WriteAsync(SampleBatch batch)
    {
        while (_cluster.Primary.Running is not { } primary || await primary.TryChangeAsync(database => database.WriteAsync(batch).AsTask()) is null)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), _cluster.Time);
        }

        return true;
    }
}
