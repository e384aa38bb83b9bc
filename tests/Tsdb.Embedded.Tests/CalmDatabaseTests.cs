using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Embedded.Tests;

public sealed class CalmDatabaseTests
{
    [Test]
    public async Task Idle_ForAMinute_HardlyWakes()
    {
        var time = new CountingClock();
        var options = new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem(), TimeProvider = time, Storage = new() { ShardCount = 2 } };
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync("/data", options);
        database.Write("m", 1);
        await database.SyncAsync();

        for (int i = 0; i < 600; i++)
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
        }

        Assert.That(time.Firings, Is.InRange(1, 15));
    }

    [Test]
    public async Task Burst_FollowedByATrickle_EndsInOneBlockWithoutItsWal([Values] bool isRestarted)
    {
        const int Samples = 1_100_000;
        using var directory = new TemporaryDirectory();
        var time = new FakeTimeProvider();
        var options = new TimeSeriesDatabaseOptions
        {
            TimeProvider = time,
            MaintainOnClose = false, // as in a server
            Storage = new StorageOptions { ShardCount = 2, MemtableAge = TimeSpan.FromDays(1), WalSegmentBytes = 1 << 20 },
        };
        await using TimeSeriesDatabase first = await TimeSeriesDatabase.OpenAsync(directory.Path, options);
        LabelSet[] series = [.. Enumerable.Range(0, 20).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];
        var batch = new SampleBatch();
        for (int i = 0; i < Samples; i++)
        {
            batch.Add(series[i % series.Length], time.Start.AddMilliseconds(i), i);
        }

        await first.WriteAsync(batch);
        if (isRestarted)
        {
            await first.DisposeAsync();
        }

        await using TimeSeriesDatabase database = isRestarted ? await TimeSeriesDatabase.OpenAsync(directory.Path, options) : first;
        Assert.That(WalBytes(), Is.GreaterThan(1 << 20));

        await Eventually.HoldsAsync(TrickleAsync, Eventually.MaxWait, () => $"{database.Statistics}, {WalBytes()} bytes of WAL");

        Assert.That(time.GetUtcNow() - time.Start, Is.LessThan(options.Storage.MemtableAge));
        using QueryResult count = database.Query("sum(count_over_time(m[1d]))", time.Start.AddHours(1));
        Assert.That(count.Series.Single().Single().Value, Is.EqualTo(Samples));

        Task<bool> TrickleAsync()
        {
            database.Write("trickle", time.Start, 1);
            time.Advance(TimeSpan.FromSeconds(5));
            return Task.FromResult(database.Statistics is { Blocks: 1, BlockSamples: >= Samples } && WalBytes() < 1 << 20);
        }

        long WalBytes() => new DirectoryInfo(directory["wal"]).GetFiles("*", SearchOption.AllDirectories).Where(file => file.Exists).Sum(file => file.Length);
    }

    private sealed class CountingClock : FakeTimeProvider
    {
        private int _firings;

        public int Firings => _firings;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer((_ => Interlocked.Increment(ref _firings)) + callback, state, dueTime, period);
    }
}
