using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>A program that runs for seconds at a time. Its clock stands still during a run, so no background loop gets a turn.</summary>
public sealed class ClosingTests
{
    private const int Load = 300_000;

    private TemporaryDirectory _directory = null!;
    private FakeTimeProvider _time = null!;
    private TimeSeriesDatabaseOptions _options = null!;
    private int _written;

    [SetUp]
    public void CreateDirectory()
    {
        (_directory, _time, _written) = (new TemporaryDirectory(), new FakeTimeProvider(DateTimeOffset.UtcNow), 0);
        _options = new TimeSeriesDatabaseOptions { TimeProvider = _time, Storage = new() { ShardCount = 2 } };
    }

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Close_AfterALoad_LeavesItCompactedWithoutItsWal()
    {
        await RunAsync(Load);

        Assert.That(BytesOf("wal"), Is.LessThan(16 << 10));
        StorageStatistics loaded = await InspectAsync();
        Assert.That((loaded.HeadSamples, loaded.BlockSamples), Is.EqualTo((0, Load)));

        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path, _options);
        await db.CompactAsync();
        Assert.That(loaded.BlockBytes, Is.LessThan(1.2 * db.Statistics.BlockBytes));
    }

    [Test]
    public async Task Close_AfterOneSample_RewritesNoBlock()
    {
        await RunAsync(Load);
        string[] blocks = Directory.GetDirectories(_directory["blocks"]);

        await RunAsync(1);

        Assert.That(Directory.GetDirectories(_directory["blocks"]), Is.EquivalentTo(blocks));
        Assert.That((await InspectAsync()).HeadSamples, Is.EqualTo(1));
    }

    [Test]
    public async Task Close_WithoutMaintenance_LeavesTheLoadForTheNextRun()
    {
        _options.MaintainOnClose = false;
        await RunAsync(Load);
        Assert.That((await InspectAsync()).HeadSamples, Is.EqualTo(Load));

        _options.MaintainOnClose = true;
        await RunAsync(0);
        Assert.That((await InspectAsync()).HeadSamples, Is.Zero);
    }

    [Test]
    public async Task Runs_OverDays_FlushAndCompact()
    {
        for (int run = 0; run < 30; run++)
        {
            await RunAsync(20);
            _time.Advance(TimeSpan.FromHours(3));
        }

        StorageStatistics end = await InspectAsync();
        Assert.That(end.HeadSamples, Is.AtMost(20));
        Assert.That(end.Blocks, Is.InRange(1, 16), "30 were flushed");
    }

    [Test]
    public async Task Runs_InQuickSuccession_DoNotPileUpSegments()
    {
        for (int run = 0; run < 70; run++)
        {
            await RunAsync(20);
        }

        Assert.That(Directory.GetFiles(_directory["wal"], "*.log", SearchOption.AllDirectories), Has.Length.LessThan(20));
        await InspectAsync();
    }

    [Test]
    public async Task Run_AfterTheRetention_RemovesTheExpiredBlocks()
    {
        _options.Storage = _options.Storage with { Retention = TimeSpan.FromDays(1) };
        await RunAsync(Load);
        long loadedBytes = BytesOf("blocks");

        _time.Advance(TimeSpan.FromHours(12));
        await RunAsync(1);
        Assert.That(BytesOf("blocks"), Is.AtLeast(loadedBytes));

        for (int run = 0; run < 8; run++)
        {
            _time.Advance(TimeSpan.FromHours(12));
            await RunAsync(1);
        }

        Assert.That(BytesOf("blocks"), Is.LessThan(loadedBytes / 10));
    }

    private async Task RunAsync(int samples)
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path, _options);
        LabelSet[] series = [.. Enumerable.Range(0, 20).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];
        var random = new Random(_written);
        var batch = new SampleBatch();
        for (int i = 0; i < samples; i++)
        {
            batch.Add(series[i % series.Length], _time.GetUtcNow().AddMilliseconds(-++_written), random.NextDouble());
        }

        await db.WriteAsync(batch);
    }

    // Also checks that no sample is lost.
    private async Task<StorageStatistics> InspectAsync()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path, _options with { MaintainOnClose = false });
        using QueryResult count = db.Query("sum(count_over_time(m[1y]))", _time.GetUtcNow());
        Assert.That(count.Series.Single().Single().Value, Is.EqualTo(_written));
        return db.Statistics;
    }

    private long BytesOf(string name) => new DirectoryInfo(_directory[name]).GetFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
}
