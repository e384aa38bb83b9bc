using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Query.Results;
using Tsdb.Query.Tests.Fakes;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Functions.Windows;

/// <summary>Functions return the same results from rollups as from samples.</summary>
public sealed class RollupOperatorTests
{
    private const long MinuteMs = 60_000;
    private const long MinuteNs = MinuteMs * 1_000_000;

    private static readonly string[] Exact =
    [
        "count_over_time", "present_over_time", "min_over_time", "max_over_time", "first_over_time", "last_over_time", "ts_of_first_over_time",
        "ts_of_last_over_time", "ts_of_min_over_time", "ts_of_max_over_time", "delta", "resets",
    ];

    private static readonly string[] Rounded = ["sum_over_time", "avg_over_time", "rate", "increase"];

    // 10-minute windows over 1-minute rollups. Data after minute 40 is read from raw samples.
    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void Range_AnySamples_GivesTheSameBitsAsSamples(int seed)
    {
        long stepMs = StepMs(seed);
        InMemorySeriesSource samples = AnySamples(new Random(seed), withResets: 0.01);
        var rollups = new RolledUpSource(samples, MinuteNs, 40 * MinuteNs);
        foreach (string function in Exact)
        {
            Assert.That(Lines(rollups, $"{function}(m[10m])", stepMs), Is.EqualTo(Lines(samples, $"{function}(m[10m])", stepMs)), function);
        }

        Assert.That(rollups.Uses, Is.EqualTo(Exact.Length));
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void Range_SumsOfAnySamples_MatchWithinRounding(int seed)
    {
        InMemorySeriesSource samples = AnySamples(new Random(seed), withResets: 0.5);
        var rollups = new RolledUpSource(samples, MinuteNs, 40 * MinuteNs);
        foreach (string query in Rounded.Select(function => $"{function}(m[10m])"))
        {
            using QueryResult expected = Run(samples, query, StepMs(seed));
            using QueryResult actual = Run(rollups, query, StepMs(seed));
            foreach ((ResultPoint point, ResultPoint rolledUp) in expected.Series.SelectMany(Points).Zip(actual.Series.SelectMany(Points)))
            {
                bool isSame = Math.Abs(rolledUp.Value - point.Value) <= 1e-12 * Math.Abs(point.Value)
                    || (double.IsNaN(point.Value) && double.IsNaN(rolledUp.Value));
                Assert.That(isSame, Is.True, $"{query}: {rolledUp.Value:R} instead of {point.Value:R}");
            }

            Assert.That(actual.Series.Sum(series => series.PointCount), Is.EqualTo(expected.Series.Sum(series => series.PointCount)));
        }
    }

    [TestCase("rate(m[90s])", 0)]
    [TestCase("rate(m[10m] offset 1s)", 0)]
    [TestCase("stddev_over_time(m[10m])", 0)]
    [TestCase("rate(m[10m] anchored)", 0)]
    [TestCase("max_over_time((m)[10m:1m])", 0)]
    [TestCase("sum(rate(m[10m] offset 1m)) + count(increase(m[5m] @ 600))", 2)]
    public void Range_AnyCall_UsesRollupsWhereApplicable(string query, int uses)
    {
        InMemorySeriesSource samples = AnySamples(new Random(1), withResets: 0);
        var rollups = new RolledUpSource(samples, MinuteNs, 40 * MinuteNs);

        Assert.That(Lines(rollups, query), Is.EqualTo(Lines(samples, query)));
        Assert.That(rollups.Uses, Is.EqualTo(uses));
        Assert.That(samples.OpenCursors, Is.Zero);
    }

    // A counter that increases by 1 per second, of which only 10-minute rollups remain.
    [TestCase("rate(m[10m])", 1)]
    [TestCase("rate(m[1m])", 1)]
    [TestCase("increase(m[1m])", 60)]
    [TestCase("increase(m[15m])", 900)]
    [TestCase("count_over_time(m[5m])", 30)]
    [TestCase("sum_over_time(m[10m]) / count_over_time(m[10m]) - last_over_time(m[10m])", -295)]
    public void Instant_SamplesExpired_ApproximatesFromRollups(string query, double expected)
    {
        InMemorySeriesSource samples = new InMemorySeriesSource().Add(LabelSet.OfMetric("m"), 10_000, [.. Enumerable.Range(0, 600).Select(i => i * 10.0)]);
        var rollups = new RolledUpSource(samples, 10 * MinuteNs, long.MaxValue, areGone: true);
        foreach (long timeMs in (long[])[60 * MinuteMs, (60 * MinuteMs) + 1, (67 * MinuteMs) + 500, (70 * MinuteMs) - 1])
        {
            using QueryResult result = Engine(rollups).Instant(query, timeMs);
            Assert.That(Points(result.Series.Single()).Single().Value, Is.EqualTo(expected).Within(1e-9), $"at {timeMs}");
        }
    }

    [Test]
    public void Instant_SamplesExpiredAndNoNearbyRollup_IsEmpty()
    {
        InMemorySeriesSource samples = new InMemorySeriesSource().Add(LabelSet.OfMetric("m"), 10_000, 1, 2, 3);
        var rollups = new RolledUpSource(samples, 10 * MinuteNs, long.MaxValue, areGone: true);
        using QueryResult result = Engine(rollups).Instant("rate(m[1m])", 20 * MinuteMs);

        Assert.That(result.Series, Is.Empty);
    }

    [Test]
    public void Explain_Rollups_AreNamed()
    {
        var rollups = new RolledUpSource(AnySamples(new Random(1), withResets: 0), MinuteNs, 40 * MinuteNs);
        using QueryResult result = Engine(rollups).Instant("sum(rate(m[10m]))", 30 * MinuteMs, new QueryParameters { Explain = ExplainMode.Plan });

        Assert.That(result.Plan!.Rollups, Is.Null);
        Assert.That(result.Plan.Children[0].Rollups, Is.EqualTo("rollups of 1m and 1h"));
    }

    // Ranges from 10 windows per rollup to windows with gaps between them.
    private static long StepMs(int seed) => MinuteMs * new[] { 1, 3, 10, 12 }[seed & 3];

    private static InMemorySeriesSource AnySamples(Random random, double withResets)
    {
        var source = new InMemorySeriesSource();
        for (int i = 0; i < 3; i++)
        {
            InMemorySeries series = source.Series(LabelSet.OfMetric("m", ("i", $"{i}")));
            double value = random.Next(1000) / 8.0;
            for (long timeMs = random.Next(100_000); timeMs < 60 * MinuteMs; timeMs += random.Next(20) == 0 ? random.Next(2_000_000) : 15_000 + random.Next(3))
            {
                value = random.NextDouble() < withResets ? random.NextDouble() - 0.5 : value + (random.NextDouble() * Math.Pow(10, random.Next(4)));
                series.Append(timeMs * 1_000_000, random.Next(40) switch
                {
                    0 => BitConverter.UInt64BitsToDouble(StalenessMarker.Bits),
                    1 => double.NaN,
                    2 => -0.0,
                    _ => value,
                });
            }
        }

        return source;
    }

    private static QueryEngine Engine(Model.Reading.ISeriesSource source) => new(source, new QueryEngineOptions(), new ManualTimeProvider());

    private static QueryResult Run(Model.Reading.ISeriesSource source, string query, long stepMs = 5 * MinuteMs) =>
        Engine(source).Range(query, 5 * MinuteMs, 60 * MinuteMs, stepMs);

    private static List<ResultPoint> Points(ResultSeries series)
    {
        var points = new List<ResultPoint>();
        foreach (ResultPoint point in series)
        {
            points.Add(point);
        }

        return points;
    }

    private static string[] Lines(Model.Reading.ISeriesSource source, string query, long stepMs = 5 * MinuteMs)
    {
        using QueryResult result = Run(source, query, stepMs);
        return
        [
            .. from series in result.Series
               let points = Points(series).Select(point => $"{point.Step}:{BitConverter.DoubleToInt64Bits(point.Value):x}")
               select $"{series.Labels} {string.Join(' ', points)}",
        ];
    }
}
