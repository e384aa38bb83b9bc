using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Results;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Parallel;

/// <summary>A query's results, warnings and failures do not depend on the thread count.</summary>
public sealed class ParallelOperatorTests
{
    private const int SeriesCount = 300;
    private InMemorySeriesSource _source = new();

    [SetUp]
    public void SetUp()
    {
        var random = new Random(7);
        _source = new InMemorySeriesSource();
        for (int i = 0; i < SeriesCount; i++)
        {
            string name = i % 3 == 0 ? "requests" : "cpu";
            _source.Add(
                LabelSet.OfMetric(name, ("host", $"h{i}"), ("region", $"r{i % 7}")), stepMs: 10_000,
                [.. Enumerable.Range(0, i % 11 == 0 ? 3 : 40).Select(_ => (random.NextDouble() - 0.3) * Math.Pow(10, random.Next(0, 12)))]);
        }
    }

    [TestCase("sum by (region) (rate(cpu[1m]))")]
    [TestCase("sum({__name__=~\"cpu|requests\"})")]
    [TestCase("avg by (region) (avg_over_time(cpu[2m]) * 3 > 5)")]
    [TestCase("topk(5, cpu)")]
    [TestCase("quantile_over_time(0.3, cpu[1m])")]
    [TestCase("max_over_time(rate({__name__!=\"\"}[30s])[1m:20s])")]
    [TestCase("increase({__name__=~\"cpu|requests\", host!=\"h5\"}[50s]) or timestamp(cpu)")]
    [TestCase("cpu + on (host) group_left cpu")]
    [TestCase("absent_over_time(nothing[1m]) or absent(cpu)")]
    [TestCase("cpu @ end() - cpu offset 30s")]
    public void Range_ManyThreads_MatchesSingleThread(string query)
    {
        using QueryResult one = Engine(1).Range(query, 0, 400_000, 10_000);
        using QueryResult many = Engine(4).Range(query, 0, 400_000, 10_000);
        Assert.That(Lines(many), Is.EqualTo(Lines(one)));
        Assert.That(many.Infos, Is.EqualTo(one.Infos));
        Assert.That(many.Warnings, Is.EqualTo(one.Warnings));
        Assert.That((many.Statistics.SeriesRead, many.Statistics.SamplesRead), Is.EqualTo((one.Statistics.SeriesRead, one.Statistics.SamplesRead)));
        Assert.That(_source.OpenCursors, Is.Zero);
    }

    [TestCase(1)] // while the operator probes for histograms, before any pipeline owns the cursor
    [TestCase(200)]
    public void Range_AFailingSeries_FailsTheQueryAndLeavesNothingOpen(int left)
    {
        _source.BeforeEachSeries = () =>
        {
            if (Interlocked.Decrement(ref left) == 0)
            {
                throw new QueryExecutionException("this series is broken");
            }
        };
        Assert.That(
            () => Engine(3).Range("sum(cpu)", 0, 400_000, 10_000),
            Throws.TypeOf<QueryExecutionException>().With.Message.EqualTo("this series is broken"));
        Assert.That(_source.OpenCursors, Is.Zero);
    }

    [Test]
    public void Range_ConsumerThatStopsEarly_LeavesNothingOpen()
    {
        var few = new QueryEngineOptions { Parallelism = 3, MaxSamplesPerQuery = 8_000, Thresholds = new ParallelThresholds(0, 100) };
        Assert.That(
            () => new QueryEngine(_source, few, TimeProvider.System).Range("cpu", 0, 400_000, 10_000),
            Throws.TypeOf<Model.Errors.LimitExceededException>());
        Assert.That(_source.OpenCursors, Is.Zero);
    }

    [Test]
    public void Range_LimitsThatOneThreadMeets_SucceedsWithManyThreads([Values] bool limitsBytes)
    {
        using QueryResult one = Engine(1).Range("sum(cpu)", 0, 400_000, 100);
        QueryEngineOptions options = limitsBytes
            ? new() { Parallelism = 4, MaxBytesPerQuery = 1 << 20 }
            : new() { Parallelism = 4, MaxSamplesPerQuery = one.Statistics.PeakSamples };

        using QueryResult many = new QueryEngine(_source, options, TimeProvider.System).Range("sum(cpu)", 0, 400_000, 100);

        Assert.That(Lines(many), Is.EqualTo(Lines(one)));
    }

    [Test]
    public void Instant_LongLabelsInBatches_CountAsQueryMemory()
    {
        const int LabelBytes = 10_000;
        for (int i = 0; i < SeriesCount; i++)
        {
            _source.Add(LabelSet.OfMetric("long", ("path", $"{i}".PadRight(LabelBytes, 'x'))), stepMs: 10_000, [1]);
            _source.Add(LabelSet.OfMetric("short", ("path", $"{i}")), stepMs: 10_000, [1]);
        }

        using QueryResult longLabels = Engine(2).Instant("sum without (path) (long)", 0);
        using QueryResult shortLabels = Engine(2).Instant("sum without (path) (short)", 0);

        Assert.That(longLabels.Statistics.PeakBytes, Is.GreaterThan(shortLabels.Statistics.PeakBytes + (2 * LabelBytes)));
    }

    [TestCase(1_700_000_000_000)]
    [TestCase(1_700_000_000_001)]
    [TestCase(1_700_000_012_345)]
    public void Instant_LookbackBelowAMillisecond_GivesNothing(long timestampMs)
    {
        var parameters = new QueryParameters { Lookback = TimeSpan.FromMilliseconds(0.5) };
        for (int i = 0; i < 1000; i++)
        {
            using QueryResult result = Engine(4).Instant("cpu", timestampMs + i, parameters);
            Assert.That(result.Series, Is.Empty);
        }

        Assert.That(_source.OpenCursors, Is.Zero);
    }

    private QueryEngine Engine(int threads) =>
        new(_source, new QueryEngineOptions { Parallelism = threads, Thresholds = new ParallelThresholds(0, 100) }, TimeProvider.System);

    private static List<string> Lines(QueryResult result)
    {
        var lines = new List<string>();
        foreach (ResultSeries series in result.Series)
        {
            foreach (ResultPoint point in series)
            {
                lines.Add($"{series.Labels} {point.Step} {BitConverter.DoubleToInt64Bits(point.Value):x}");
            }
        }

        return lines;
    }
}
