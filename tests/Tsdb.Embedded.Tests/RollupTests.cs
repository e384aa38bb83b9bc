using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Embedded.Tests;

/// <summary>Queries return the same results with and without rollups, regardless of write order.</summary>
public sealed class RollupTests
{
    private const long MinuteNs = 60_000_000_000;
    private const long DayNs = 24 * 60 * MinuteNs;
    private const int FirstDay = 100;
    private const int DayCount = 12;

    private static readonly string[] Functions =
    [
        "count_over_time", "present_over_time", "min_over_time", "max_over_time", "first_over_time", "last_over_time", "ts_of_first_over_time",
        "ts_of_last_over_time", "ts_of_min_over_time", "ts_of_max_over_time", "rate", "increase", "delta", "resets", "sum_over_time", "avg_over_time",
    ];

    private static readonly string[] Rounded = ["rate", "increase", "sum_over_time", "avg_over_time"];

    private static readonly LabelSet[] Series =
    [
        LabelSet.OfMetric("m", ("env", "prod"), ("i", "1")), LabelSet.OfMetric("m", ("env", "prod"), ("i", "2")), LabelSet.OfMetric("m", ("env", "dev")),
    ];

    private static readonly RollupRule Hourly = new([new LabelMatcher(MatchType.Equal, "env", "prod")], TimeSpan.FromHours(1), null);
    private static readonly RollupRule HalfHourly = Hourly with { Resolution = TimeSpan.FromMinutes(30) };

    private int _seed;
    private FakeTimeProvider _time = new();

    [SetUp]
    public void SetClock() => _time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(FirstDay + DayCount));

    [TestCase(1)]
    [TestCase(2)]
    public async Task Query_RandomSamplesInAnyOrder_MatchesResultWithoutRollups(int seed)
    {
        var random = new Random(seed);
        (InMemoryFileSystem plainFiles, InMemoryFileSystem files) = (new(), new());
        long read = 0, readPlain = 0;
        foreach (int round in Enumerable.Range(0, 5))
        {
            await using TimeSeriesDatabase plain = await OpenAsync(plainFiles);
            await using TimeSeriesDatabase db = await OpenAsync(files, round < 2 ? [Hourly] : [Hourly, HalfHourly]); // reopened in every round
            SampleBatch batch = AnySamples(random, round);
            await plain.WriteAsync(batch);
            await db.WriteAsync(batch);
            if (round != 3)
            {
                await db.CompactAsync();
            }

            (long more, long morePlain) = Compare(db, plain, "6h", stepMinutes: 120);
            (read, readPlain) = (read + more, readPlain + morePlain);
            Compare(db, plain, "90m", stepMinutes: 30);
            Compare(db, plain, "50m", stepMinutes: 45);
        }

        Assert.That(read, Is.LessThan(readPlain / 2), "rollups were not read");
    }

    [TestCase("m", 0.0, 60.0)]
    [TestCase("max_over_time(m[6h])", 0.0, 60.0)]
    [TestCase("quantile_over_time(1, m[6h])", 0.0, 60.0)]
    [TestCase("increase(m[6h]) / 360 - 1", 0.0, 0.02)]
    [TestCase("count_over_time(m[50m]) / 50 - 1", 0.0, 0.02)]
    public async Task Query_SamplesExpired_UsesRollupsAndReportsIt(string query, double lowest, double highest)
    {
        await using TimeSeriesDatabase db = await OpenWithExpiredSamplesAsync();
        long startMs = (FirstDay * DayNs / 1_000_000) + (7 * 3_600_000);
        using QueryResult result = db.QueryRange(query, startMs, startMs + (3 * 24 * 3_600_000), 17 * 60_000);

        Assert.That(result.Infos, Has.Some.Contains("have expired: rollups of 1h are used instead"));
        Assert.That(result.Series.Single().PointCount, Is.EqualTo((3 * 24 * 60 / 17) + 1), "there is a value at every step");
        foreach (ResultPoint point in result.Series.Single())
        {
            double expected = query.Contains('/', StringComparison.Ordinal) ? 0 : (7 * 60) + (point.Step * 17);
            Assert.That(Math.Abs(expected - point.Value), Is.InRange(lowest, highest), $"{point}");
        }
    }

    [TestCase(0, 1)]
    [TestCase(17, (3 * 24 * 60 / 17) + 1)]
    public async Task Query_SamplesExpiredAndShortLookback_ReadsOnlyNeededSamples(int stepMinutes, int points)
    {
        await using TimeSeriesDatabase db = await OpenWithExpiredSamplesAsync();
        long startMs = (FirstDay * DayNs / 1_000_000) + (7 * 3_600_000);
        var parameters = new QueryParameters { Lookback = TimeSpan.FromMilliseconds(1) };

        using QueryResult result = stepMinutes == 0
            ? db.Query("m", startMs, parameters)
            : db.QueryRange("m", startMs, startMs + (3 * 24 * 3_600_000), stepMinutes * 60_000, parameters);

        Assert.That(result.Series.Single().PointCount, Is.EqualTo(points), "there is a value at every step");
        Assert.That(result.Statistics.SamplesRead, Is.LessThan(5000), "one day of samples, plus a few per step");
    }

    // Each day gets a rollup block of its own, or all share one. An instant query reaches into fewer blocks and days than a range query.
    [Test]
    public async Task Query_SamplesExpired_DependsNeitherOnBlocksNorOnItsRange(
        [Values("m", "timestamp(m)", "quantile_over_time(1, m[20m])", "max_over_time(m[20m])")] string query, [Values] bool isRolledUpDaily)
    {
        await using TimeSeriesDatabase whole = await OpenWithExpiredQuartersAsync(isRolledUpDaily: false);
        await using TimeSeriesDatabase db = await OpenWithExpiredQuartersAsync(isRolledUpDaily);
        const long stepMs = 7 * 60_000;
        long startMs = (FirstDay + DayCount) * DayNs / 1_000_000;
        using QueryResult range = whole.QueryRange(query, startMs, startMs + (3 * 24 * 3_600_000), stepMs);

        Assert.That(range.Series.Single().PointCount, Is.GreaterThan(200));
        foreach (ResultPoint point in range.Series.Single())
        {
            using QueryResult instant = db.Query(query, startMs + (point.Step * stepMs));
            Assert.That(instant.Series.Select(FirstValueOf), Is.EqualTo([point.Value]), $"{TimeSpan.FromMilliseconds(point.Step * stepMs)} after the start");
        }
    }

    [Test]
    public async Task Expiry_WritesHaveStopped_RollsUpFirst([Values(1, 72)] int retentionHours, [Values] bool isStoppedMeanwhile)
    {
        var files = new InMemoryFileSystem();
        _time.Advance(TimeSpan.FromHours(6));
        TimeSeriesDatabase db = await OpenAsync(files, TimeSpan.FromHours(retentionHours), Hourly);
        await WriteAsync(db, minutesAgo: [40, 30, 20]);
        await (isStoppedMeanwhile ? db.DisposeAsync() : ValueTask.CompletedTask);
        for (int step = 0; step < 9; step++)
        {
            _time.Advance(TimeSpan.FromHours(11));
            await (isStoppedMeanwhile ? Task.CompletedTask : db.CompactAsync());
        }

        await using TimeSeriesDatabase later = isStoppedMeanwhile ? await OpenAsync(files, TimeSpan.FromHours(retentionHours), Hourly) : db;
        for (int step = 0; step < 3; step++)
        {
            await later.CompactAsync();
            _time.Advance(TimeSpan.FromHours(13)); // a jump of the clock is trusted after a day
        }

        Assert.That(Count(later), Is.EqualTo(3));
        Assert.That(files.List("/data/blocks"), Has.Count.EqualTo(1), "only the rollups remain");
    }

    [Test]
    public async Task Expiry_LateSampleInPartlyExpiredDay_KeepsTheExpiredOnesInItsRollup()
    {
        await using TimeSeriesDatabase db = await OpenAsync(new InMemoryFileSystem(), TimeSpan.FromDays(3), Hourly);
        const int horizon = 3 * 24 * 60;
        await WriteAsync(db, minutesAgo: [horizon - 10, horizon - 20, horizon - 50, 0]);
        await db.CompactAsync();
        _time.Advance(TimeSpan.FromMinutes(30));
        await db.CompactAsync();

        await WriteAsync(db, minutesAgo: [horizon - 10]);
        await db.CompactAsync();

        Assert.That(Count(db), Is.EqualTo(5));
    }

    private static double Count(TimeSeriesDatabase db)
    {
        using QueryResult result = db.Query("count_over_time(m[10d])", (FirstDay + DayCount + 1) * DayNs / 1_000_000);
        return FirstValueOf(result.Series.Single());
    }

    private static double FirstValueOf(ResultSeries series)
    {
        ResultSeries.PointEnumerator points = series.GetEnumerator();
        points.MoveNext();
        return points.Current.Value;
    }

    private async Task WriteAsync(TimeSeriesDatabase db, int[] minutesAgo)
    {
        var batch = new SampleBatch();
        Array.ForEach(minutesAgo, minutes => batch.Add(Series[0], (_time.GetUtcNow().ToUnixTimeMilliseconds() * 1_000_000) - (minutes * MinuteNs), 1));
        await db.WriteAsync(batch);
    }

    // A counter that grows by 1 per minute. Only hourly rollups remain of its first days.
    private async Task<TimeSeriesDatabase> OpenWithExpiredSamplesAsync()
    {
        var files = new InMemoryFileSystem();
        TimeSeriesDatabase db = await OpenAsync(files, TimeSpan.FromDays(20), Hourly);
        var batch = new SampleBatch();
        for (int minute = 1; minute <= 4 * 24 * 60; minute++)
        {
            batch.Add(Series[0], (FirstDay * DayNs) + (minute * MinuteNs), minute);
        }

        await db.WriteAsync(batch);
        await db.CompactAsync();
        _time.Advance(TimeSpan.FromDays(10)); // 22 days after the first, 18 after the last
        await db.CompactAsync();
        return db;
    }

    // Three days with samples at 5, 20 and 35 minutes past each hour.
    private async Task<TimeSeriesDatabase> OpenWithExpiredQuartersAsync(bool isRolledUpDaily)
    {
        SetClock();
        TimeSeriesDatabase db = await OpenAsync(new InMemoryFileSystem(), TimeSpan.FromDays(6), Hourly);
        _time.Advance(TimeSpan.FromDays(5));
        foreach (int[] hours in Enumerable.Range(0, 3 * 24).Chunk(isRolledUpDaily ? 24 : 3 * 24))
        {
            var batch = new SampleBatch();
            foreach (int minute in hours.SelectMany(hour => (int[])[(hour * 60) + 5, (hour * 60) + 20, (hour * 60) + 35]))
            {
                batch.Add(Series[0], ((FirstDay + DayCount) * DayNs) + (minute * MinuteNs), minute);
            }

            await db.WriteAsync(batch);
            await db.CompactAsync();
        }

        _time.Advance(TimeSpan.FromDays(5));
        await db.CompactAsync(); // no later write has closed the last day
        return db;
    }

    private static (long Read, long ReadPlain) Compare(TimeSeriesDatabase db, TimeSeriesDatabase plain, string range, int stepMinutes)
    {
        long startMs = (FirstDay * DayNs / 1_000_000) + (12 * 3_600_000);
        long endMs = startMs + (DayCount * 24L * 3_600_000);
        (long read, long readPlain) = (0, 0);
        foreach (string function in Functions)
        {
            string query = $"{function}(m[{range}])";
            using QueryResult expected = plain.QueryRange(query, startMs, endMs, stepMinutes * 60_000);
            using QueryResult actual = db.QueryRange(query, startMs, endMs, stepMinutes * 60_000);
            AssertSame(query, actual, expected, isExact: !Rounded.Contains(function));
            read += actual.Statistics.SamplesRead;
            readPlain += expected.Statistics.SamplesRead;
        }

        return (read, readPlain);
    }

    private static void AssertSame(string query, QueryResult actual, QueryResult expected, bool isExact)
    {
        Assert.That(actual.Series.Select(series => series.Labels), Is.EqualTo(expected.Series.Select(series => series.Labels)), query);
        foreach ((ResultSeries series, ResultSeries plain) in actual.Series.Zip(expected.Series))
        {
            Assert.That(series.PointCount, Is.EqualTo(plain.PointCount), query);
            ResultSeries.PointEnumerator point = series.GetEnumerator();
            foreach (ResultPoint wanted in plain)
            {
                point.MoveNext();
                bool isSame = BitConverter.DoubleToInt64Bits(point.Current.Value) == BitConverter.DoubleToInt64Bits(wanted.Value)
                    || (!isExact && Math.Abs(point.Current.Value - wanted.Value) <= 1e-11 * Math.Abs(wanted.Value));
                Assert.That(isSame && point.Current.Step == wanted.Step, Is.True, $"{query} at {wanted}: {point.Current.Value:R}");
            }
        }
    }

    // Each round is later than the previous one but overlaps it, producing late and duplicate samples. One series falls as often as it rises.
    private static SampleBatch AnySamples(Random random, int round)
    {
        var batch = new SampleBatch();
        foreach (LabelSet series in Series)
        {
            double value = random.Next(1000) / 8.0;
            double from = FirstDay + (round * DayCount / 5.0) - (random.Next(3) * random.NextDouble() * 3);
            double endNs = (FirstDay + ((round + 1) * DayCount / 5.0)) * DayNs;
            for (long atNs = (long)(from * DayNs) / MinuteNs * MinuteNs; atNs < endNs; atNs += MinuteNs * random.Next(1, 9))
            {
                bool falls = random.Next(60) == 0 || (series == Series[1] && random.Next(2) == 0);
                value = falls ? random.NextDouble() : value + (random.NextDouble() * Math.Pow(10, random.Next(4)));
                batch.Add(series, atNs, random.Next(200) switch { 0 => StalenessMarker.Value, 1 => double.NaN, 2 => -0.0, 3 => -value, _ => value });
                atNs += random.Next(500) == 0 ? (long)(random.NextDouble() * DayNs) / MinuteNs * MinuteNs : 0;
            }
        }

        return batch;
    }

    private Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem files, params RollupRule[] rules) => OpenAsync(files, null, rules);

    private Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem files, TimeSpan? retention, params RollupRule[] rules) =>
        TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions
        {
            FileSystem = files,
            TimeProvider = _time,
            RandomSeed = ++_seed, // the clock is frozen, so only the seed makes block names unique
            Storage = new StorageOptions
            {
                ShardCount = 2,
                MemtableBytes = 1 << 20,
                WalSyncInterval = TimeSpan.FromMinutes(1), // a jump of several days fires the timer once per interval
                Retention = retention,
                RollupRules = rules,
            },
        });
}
