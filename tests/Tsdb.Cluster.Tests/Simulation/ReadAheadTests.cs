using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>What a paused reader of two shard groups holds, by which a server admits large responses.</summary>
[NonParallelizable]
public sealed class ReadAheadTests
{
    private const int Hosts = 24;

    [TestCase(400, 0)]
    [TestCase(8000, 3 + 7)] // its own group, and the other
    public void Cursor_OfLongReads_ReportsItsBuffersUntilDisposed(int samplesPerHost, int mebibytes)
    {
        using var cluster = new SimulatedCluster(5, seed: 1, isSharded: true);
        cluster.RunUntil(cluster.Servers[0].Running!.Member.Commands.MoveAsync(A.Shards("512-1023"), "2", CancellationToken.None), "there is no quorum");
        cluster.RunUntil(() => cluster.Map.IsSettled, "the move does not end");
        (long heldBytes, long openBytes) = (0, -1);
        var all = new SeriesSelection([], TimeRange.All) { OnReadAhead = bytes => heldBytes += bytes };

        cluster.RunUntil(cluster.Servers[0].Running!.TryRouteAsync<SampleBatch>(WriteAndOpenAsync), "the read hangs");

        Assert.That((openBytes, heldBytes), Is.EqualTo(((long)mebibytes << 20, 0L)));

        async Task<SampleBatch?> WriteAndOpenAsync(TimeSeriesDatabase database)
        {
            var batch = new SampleBatch();
            for (int i = 0; i < Hosts * samplesPerHost; i++)
            {
                batch.Add(LabelSet.OfMetric("m", ("host", $"h{i % Hosts}")), i, i);
            }

            await database.WriteAsync(batch);
            using ISeriesCursor cursor = await Task.Run(() => database.Open.Data.Series.Select(all, CancellationToken.None));
            openBytes = heldBytes;
            return batch;
        }
    }
}
