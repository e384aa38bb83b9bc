using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Recovery;

/// <summary>What can be read from a data directory during WAL replay.</summary>
public sealed class RecoveryViewTests
{
    private static readonly LabelSet CpuA = LabelSet.OfMetric("cpu", ("host", "a"));
    private static readonly LabelSet CpuB = LabelSet.OfMetric("cpu", ("host", "b"));

    [Test]
    public async Task Series_DuringReplay_ServesRangesBeforeTheWal([Values] bool hasHistograms)
    {
        InMemoryFileSystem files = await WithBlockAndLogAsync(hasHistograms);
        var view = new RecoveryView();
        var seen = new List<string>();
        files.BeforeCall = (call, path) =>
        {
            // The WAL tail is fsynced after replay, before the engine is created.
            if (call == FileCall.Sync && path.EndsWith(".log", StringComparison.Ordinal) && seen.Count == 0)
            {
                seen.Add($"{view.ReplayedBytes == view.TotalBytes && view.TotalBytes > 0}, {CountSeries(view, 0, 999)}");
                Assert.That(() => CountSeries(view, 0, 1000), Throws.InstanceOf<UnavailableException>().With.Message.Contains("100 %"));
            }
        };

        await using (await OpenAsync(files, view))
        {
            files.BeforeCall = null;
            Assert.That(seen, Is.EqualTo(new[] { "True, 1" }));
        }
    }

    [Test]
    public void Series_BeforeTheOpening_IsUnavailable()
    {
        var view = new RecoveryView();

        Assert.That(() => CountSeries(view, 0, 1), Throws.InstanceOf<UnavailableException>());
        Assert.That(view.ToString(), Is.EqualTo("the database is being opened"));
    }

    [Test]
    public async Task Series_OpeningFailed_IsUnavailable()
    {
        InMemoryFileSystem files = await WithBlockAndLogAsync();
        var view = new RecoveryView();
        using (var cancelled = new CancellationTokenSource())
        {
            files.BeforeCall = (_, _) => cancelled.Cancel();
            Assert.That(async () => await OpenAsync(files, view, cancelled.Token), Throws.InstanceOf<OperationCanceledException>());
        }

        Assert.That(() => CountSeries(view, 0, 1), Throws.InstanceOf<UnavailableException>());
    }

    [Test]
    public async Task OpenAsync_Recovery_StartsOutsideTheThreadPool()
    {
        InMemoryFileSystem files = await WithBlockAndLogAsync();
        bool? isPooled = null;
        files.BeforeCall = (_, _) => isPooled ??= Thread.CurrentThread.IsThreadPoolThread;

        await using (await OpenAsync(files, new RecoveryView()))
        {
            Assert.That(isPooled, Is.False);
        }
    }

    // A block with a sample at 1, and a WAL with one at 1000.
    private static async Task<InMemoryFileSystem> WithBlockAndLogAsync(bool hasHistograms = false)
    {
        var files = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1);
        await harness.WriteAsync((CpuA, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        if (hasHistograms)
        {
            await harness.WriteHistogramsAsync((CpuB, 1000, AnyHistogram.Of(1)));
        }
        else
        {
            await harness.WriteAsync((CpuB, 1000, 1));
        }

        return files.Crash();
    }

    private static Task<StorageEngine> OpenAsync(InMemoryFileSystem files, RecoveryView view, CancellationToken cancellationToken = default) =>
        StorageEngine.OpenAsync(
            "/data",
            new StorageOptions { ShardCount = 1 },
            new StorageServices(files, TimeProvider.System, new Random(7), NullLoggerFactory.Instance),
            view,
            cancellationToken);

    private static int CountSeries(RecoveryView view, long minTimeNs, long maxTimeNs)
    {
        int count = 0;
        using ISeriesCursor cursor = view.Series.Select(new SeriesSelection([], new TimeRange(minTimeNs, maxTimeNs)), CancellationToken.None);
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }
}
