using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Embedded.Tests;

/// <summary>A simulated year on real files, with pods that come and go and 30 days of retention. The short form runs 4 days, and compares no months.</summary>
[NonParallelizable] // it measures the process
[Platform("Linux")]
public sealed class SoakTests
{
    private const int Metrics = 5;
    private const int ScrapesPerFlush = 60;
    private const int FlushesPerDay = 12;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(2);
    private static readonly int Pods = TestSize.Of(quick: 4, full: 40, "TSDB_SOAK_PODS");
    private static readonly int RetentionDays = TestSize.Of(quick: 2, full: 30);
    private static readonly string[] Figures = ["heap and memtable MiB", "resident MiB", "open and mapped files", "disk MiB", "restart ms"];

    private readonly SoakClock _time = new();
    private readonly Random _random = new(TestSize.Seed);

    [Test]
    public async Task AYearWithChurn_EndsWithTheResourcesOfItsSecondMonth()
    {
        using var directory = new TemporaryDirectory();
        await using TimeSeriesDatabase database = await OpenAsync(directory.Path, _time);
        var days = new List<double[]>();
        for (int day = 0; day < TestSize.Of(quick: 4, full: 360); day++)
        {
            for (int flush = 0; flush < FlushesPerDay; flush++)
            {
                await RunTwoHoursAsync(database, (day * FlushesPerDay) + flush);
                await _time.RunCompactionRoundAsync();
            }

            DateTimeOffset end = _time.Start.AddDays(day + 1);
            using QueryResult count = database.Query("sum(count_over_time(m0[1d]))", end);
            using QueryResult panel = database.QueryRange("sum(avg_over_time(m1[1h]))", end.AddDays(-RetentionDays), end, TimeSpan.FromHours(1));
            Assert.That(count.Series.Single().Single().Value, Is.EqualTo(Pods * ScrapesPerFlush * FlushesPerDay));
            Assert.That(panel.Series.Single().PointCount, Is.EqualTo(24 * Math.Min(day + 1, RetentionDays)).Within(2));
            days.Add(await MeasureAsync(database, directory.Path));
        }

        if (TestSize.IsLong)
        {
            using IDisposable all = Assert.EnterMultipleScope();
            foreach ((int index, string figure) in Figures.Index())
            {
                double[] months = [.. days.Chunk(30).Select(month => month.Select(day => day[index]).Order().ElementAt(15))];
                await TestContext.Out.WriteLineAsync($"Median {figure} by month: {string.Join(' ', months.Select(value => $"{value:F1}"))}");
                Assert.That(months[11], Is.LessThan(1.2 * months[1]), figure);
            }
        }
    }

    private static Task<TimeSeriesDatabase> OpenAsync(string path, TimeProvider time) => TimeSeriesDatabase.OpenAsync(path, new TimeSeriesDatabaseOptions
    {
        TimeProvider = time,
        Storage = new StorageOptions { ShardCount = 1, Retention = TimeSpan.FromDays(RetentionDays), MemtableAge = TimeSpan.FromHours(1) },
    });

    // Half of the pods are replaced every 6 hours, and the others weekly.
    private async Task RunTwoHoursAsync(TimeSeriesDatabase database, int period)
    {
        DateTimeOffset start = _time.Start + (period * ScrapesPerFlush * Interval);
        var batch = new SampleBatch();
        for (int series = 0; series < Pods * Metrics; series++)
        {
            int pod = series / Metrics;
            var labels = LabelSet.OfMetric($"m{series % Metrics}", ("pod", $"{pod}-{(period + pod) / (pod % 2 == 0 ? 3 : 7 * FlushesPerDay):D4}"));
            for (int scrape = 1; scrape <= ScrapesPerFlush; scrape++)
            {
                batch.Add(labels, start + (scrape * Interval), _random.Next(100));
            }
        }

        await database.WriteAsync(batch);
        _time.Advance(TimeSpan.FromMinutes(1)); // for the eviction after the previous flush
        await Task.Delay(1);
        _time.SetUtcNow(start + (ScrapesPerFlush * Interval));
        using var timeout = new CancellationTokenSource(Eventually.MaxWait);
        while (database.Statistics.HeadSamples > 0)
        {
            _time.Advance(TimeSpan.FromSeconds(_time.GetUtcNow().Minute < 30 ? 1 : 0)); // a round that ended during the jump has reset its timer
            await Task.Delay(1, timeout.Token);
        }
    }

    // A snapshot stands in for the restart, so that the database itself stays open all year.
    private async Task<double[]> MeasureAsync(TimeSeriesDatabase database, string directory)
    {
        const double MiB = 1 << 20;
        string snapshot = await database.SnapshotAsync();
        long started = Stopwatch.GetTimestamp();
        await (await OpenAsync(snapshot, new FakeTimeProvider(_time.GetUtcNow()))).DisposeAsync();
        TimeSpan restart = Stopwatch.GetElapsedTime(started);
        Directory.Delete(snapshot, recursive: true);
        return
        [
            (GC.GetTotalMemory(forceFullCollection: true) + database.Statistics.HeadBytes) / MiB,
            Environment.WorkingSet / MiB,
            Directory.GetFileSystemEntries("/proc/self/fd").Length + File.ReadLines("/proc/self/maps").Count(line => line.Contains(directory)),
            new DirectoryInfo(directory).GetFiles("*", SearchOption.AllDirectories).Where(file => file.Exists).Sum(file => file.Length) / MiB,
            restart.TotalMilliseconds,
        ];
    }

    // Simulated hours pass in milliseconds. Without waiting for compaction, the figures would show how far it falls behind on a busy machine.
    private sealed class SoakClock() : FakeTimeProvider(new DateTimeOffset(2025, 1, 1, 0, 0, 0, TimeSpan.Zero))
    {
        private static readonly TimeSpan CompactionInterval = TimeSpan.FromSeconds(10);

        private volatile TaskCompletionSource _roundEnded = new();

        public async Task RunCompactionRoundAsync()
        {
            for (int round = 0; round < 2; round++) // the first may have begun before the flush
            {
                TaskCompletionSource ended = _roundEnded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                Advance(CompactionInterval);
                await ended.Task.WaitAsync(Eventually.MaxWait);
            }
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime == CompactionInterval && period == Timeout.InfiniteTimeSpan)
            {
                _roundEnded.TrySetResult();
            }

            return timer;
        }
    }
}
