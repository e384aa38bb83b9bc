using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Embedded.Tests;

/// <summary>Ten days of pods that mostly live for hours, in memory and in blocks.</summary>
public sealed class ShortLivedSeriesTests
{
    private const int Pods = 240;
    private const int Minutes = 10 * 24 * 60;
    private const string Buckets = """label_replace(m_total + 1, "le", "5", "", "") or label_replace(m_total + 3, "le", "+Inf", "", "") * 2""";

    private static readonly DateTimeOffset Start = new(2025, 3, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset End = Start.AddMinutes(Minutes);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(20);

    private static readonly string[] Functions =
    [
        "rate", "increase", "delta", "resets", "max_over_time", "min_over_time", "count_over_time", "last_over_time", "present_over_time", "sum_over_time",
    ];

    private readonly List<(string Pod, DateTimeOffset Time)> _written = [];
    private TimeSeriesDatabase _memory = null!;
    private TimeSeriesDatabase _blocks = null!;

    [OneTimeSetUp]
    public async Task WriteAsync()
    {
        var random = new Random(TestSize.Seed);
        var batch = new SampleBatch();
        for (int pod = 0; pod < Pods; pod++)
        {
            var labels = LabelSet.OfMetric("m_total", ("pod", $"{pod}"), ("node", $"{pod % 7}"));
            int first = random.Next(Minutes);
            int last = first + random.Next(pod % 40 == 0 ? 4000 : 300);
            double value = 0;
            for (int minute = first; minute <= last; minute += 5)
            {
                value = random.Next(90) == 0 ? -0.0 : value + (random.Next(9) / (pod % 2 == 0 ? 1.0 : 4));
                batch.Add(labels, Start.AddMinutes(minute), random.Next(400) switch { 0 => double.NaN, 1 => StalenessMarker.Value, _ => value });
                _written.Add(($"{pod}", Start.AddMinutes(minute)));
            }
        }

        (_memory, _blocks) = (await OpenAsync(), await OpenAsync());
        await _blocks.CompactAsync();

        async Task<TimeSeriesDatabase> OpenAsync()
        {
            var options = new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem(), Storage = new StorageOptions { ShardCount = 2 } };
            options.Query = new Query.QueryEngineOptions { Parallelism = 2 };
            TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync("/data", options);
            await database.WriteAsync(batch);
            return database;
        }
    }

    [OneTimeTearDown]
    public async Task CloseAsync()
    {
        await _memory.DisposeAsync();
        await _blocks.DisposeAsync();
    }

    [TestCaseSource(nameof(Functions))]
    public void Query_LongWindowFromChunkStatistics_EqualsThatFromSamples(string function)
    {
        foreach (string window in (string[])["[20d]", "[3d] offset 50h", "[7h] offset 2d"])
        {
            using QueryResult decoded = _memory.Query($"{function}(m_total{window})", End);
            using QueryResult summarized = _blocks.Query($"{function}(m_total{window})", End);
            Assert.That(PointsAt(summarized, End), Is.Not.Empty.And.EqualTo(PointsAt(decoded, End)), window);
        }
    }

    [TestCase("m_total")]
    [TestCase("-abs(m_total) < -20")]
    [TestCase("rate(m_total[25m])")]
    [TestCase("increase(m_total[9h])")]
    [TestCase("max_over_time(m_total[9h]) + 1")]
    [TestCase("avg_over_time(m_total[2h]) - count_over_time(m_total[1h])")]
    [TestCase("sum by (pod) (m_total) / on (pod) m_total offset 40m")]
    [TestCase("m_total - on (node) group_left max by (node) (m_total + 1)")]
    [TestCase("m_total > 30 or -m_total or m_total offset 1d * 2")]
    [TestCase("m_total - on (node) group_left quantile by (node) (0.4, m_total)")]
    [TestCase("m_total - on () group_left quantile(0.99, m_total)")]
    [TestCase($"histogram_quantile(0.3, {Buckets})")]
    [TestCase($"histogram_fraction(1, 7, {Buckets})")]
    [TestCase("max_over_time((m_total + 1 > 9 or -m_total)[1h:20m])")]
    public void QueryRange_AnyStep_EqualsTheInstantQuery(string query)
    {
        using QueryResult range = _blocks.QueryRange(query, Start, End, Step);

        Assert.That(range.Series, Has.Count.GreaterThan(Pods / 2));
        for (DateTimeOffset time = Start; time <= End; time += 9 * Step)
        {
            using QueryResult instant = _memory.Query(query, time);
            Assert.That(PointsAt(range, time), Is.EqualTo(PointsAt(instant, time)), $"{time}");
        }
    }

    [TestCase("m_total / m_total")]
    [TestCase("sum by (pod) (m_total)")]
    [TestCase("quantile by (node) (0.5, m_total)")]
    [TestCase($"histogram_quantile(0.3, {Buckets})")]
    [TestCase("""max_over_time(label_replace(m_total, "node", "", "", "")[1h:20m])""")]
    public void QueryRange_ShortLivedSeries_HoldsOnlyTheirLifetimes(string query)
    {
        using QueryResult result = _blocks.QueryRange(query, Start, End, Step);

        Assert.That(result.Statistics.PeakSamples, Is.LessThan(Pods * result.StepCount * 3 / 4));
    }

    [Test]
    public void Select_AnHour_VisitsFewSeriesAndMissesNone([Values] bool inBlocks)
    {
        ISeriesSource source = (inBlocks ? _blocks : _memory).SeriesSource;
        for (DateTimeOffset end = End; end > Start; end = end.AddMinutes(-131))
        {
            var hour = new SeriesSelection([], new TimeRange(Timestamps.FromDateTimeOffset(end.AddHours(-1)), Timestamps.FromDateTimeOffset(end)));
            string[] alive = [.. _written.Where(sample => sample.Time >= end.AddHours(-1) && sample.Time <= end).Select(sample => sample.Pod).Distinct()];
            using ISeriesCursor cursor = source.Select(hour, default);

            Assert.That(alive.Except(source.LabelValues("pod", hour, default)), Is.Empty);
            Assert.That(cursor.CountEstimate, Is.InRange(alive.Length, inBlocks || end == End ? Pods / 8 : Pods));
        }
    }

    private static string PointsAt(QueryResult result, DateTimeOffset time) => string.Join(
        '\n',
        from series in result.Series
        from point in series
        where point.TimestampNs == Timestamps.FromDateTimeOffset(time)
        select $"{series.Labels} {point.Value:R}");
}
