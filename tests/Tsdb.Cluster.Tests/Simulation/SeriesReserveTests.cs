using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Scrapes whose series belong to two shard groups, both of which are at a limit.</summary>
[NonParallelizable]
public sealed class SeriesReserveTests
{
    [Test]
    public void Write_AtALimit_StoresTheReportsAndRejectsOnlyTheOtherSeries([Values] bool isHeapLimit)
    {
        var storage = new StorageOptions { NewSeriesHeapLimit = isHeapLimit ? 1 << 20 : null }; // no process is that small
        using var cluster = new SimulatedCluster(5, seed: 1, isSharded: true, storage);
        cluster.RunUntil(cluster.Servers[0].Running!.Member.Commands.MoveAsync(A.Shards("512-1023"), "2", CancellationToken.None), "there is no quorum");
        cluster.RunUntil(() => cluster.Map.IsSettled, "the move does not end");
        Write(("filler", 4000, SeriesPriority.Ordinary));
        cluster.Servers.ToList().ForEach(server => server.Running!.Database!.Tenant.MaxSeries = isHeapLimit ? null : 1);

        RoutedWrite report = Write(("hits", 30, SeriesPriority.Ordinary), ("up", 20, SeriesPriority.ScrapeReport));

        Assert.That(report.RejectedFloats, Is.EqualTo(30));
        Assert.That(report.Errors.Select(error => error.Series), Has.All.Contains("hits"));

        RoutedWrite Write(params (string Metric, int Count, SeriesPriority Priority)[] metrics) => cluster.RunUntil(
            cluster.Servers[0].Running!.TryRouteAsync<RoutedWrite>(async database => await WriteAsync(database, metrics), false), "a write hangs")!;
    }

    private static async Task<RoutedWrite> WriteAsync(TimeSeriesDatabase database, (string Metric, int Count, SeriesPriority Priority)[] metrics)
    {
        var batch = new WriteBatch(database.Appender.ShardCount);
        foreach ((string metric, int count, SeriesPriority priority) in metrics)
        {
            for (int i = 0; i < count; i++)
            {
                Assert.That(database.Appender.TryAdmit(LabelSet.OfMetric(metric, ("i", $"{i}")).Canonical, priority, out SeriesHandle series, out _));
                batch.Add(series, 1, 1);
            }
        }

        database.Appender.Append(batch);
        batch.Routed!.IsNeverRetried = true;
        await database.Appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
        return batch.Routed;
    }
}
