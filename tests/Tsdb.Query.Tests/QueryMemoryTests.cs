using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Results;
using Tsdb.Query.Tests.Fakes;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests;

public sealed class QueryMemoryTests
{
    private const int Hosts = 12;

    // Together they cover every stateful operator.
    private static readonly string[] Queries =
    [
        "cpu", "sum(cpu)", "avg by (host) (cpu)", "stddev(cpu)", "quantile(0.5, cpu)", "count_values(\"v\", cpu)", "topk(3, cpu)", "limitk(2, cpu)",
        "limit_ratio(0.5, cpu)", "sort(cpu)", "sort_by_label(cpu, \"host\")", "cpu + on (host) cpu", "cpu * on () group_left () sum(cpu)", "cpu and cpu",
        "cpu or cpu * 2", "cpu unless cpu > 5", "rate(cpu[1m])", "quantile_over_time(0.9, cpu[1m])",
        "mad_over_time(cpu[1m])", "max_over_time(rate(cpu[1m])[5m:30s])",
        "max_over_time((cpu + cpu)[2m:10s])", "label_replace(cpu, \"a\", \"$1\", \"host\", \"(.*)\")", "label_join(cpu, \"a\", \"-\", \"host\")",
        "histogram_quantile(0.9, bucket)", "absent(cpu)", "scalar(sum(cpu)) + time() * time()", "vector(1)", "cpu @ 60", "info(cpu)", "-cpu",
        "clamp(cpu, 1, 2)",
        "timestamp(cpu)", "cpu > bool 3", "predict_linear(cpu[2m], 60)",
        "latency", "sum by (host) (rate(latency[1m]))", "latency + latency", "histogram_quantile(0.9, latency)", "avg_over_time(latency[1m:10s])",
        "latency or latency * 2", "sort(latency)", "topk(3, latency)", "changes(latency[1m])",
    ];

    private InMemorySeriesSource _source = new();

    private enum End
    {
        Success,
        Canceled,
        TimedOut,
        TooManySamples,
        TooManyBytes,
        SharedMemoryExhausted,
    }

    [SetUp]
    public void SetUp()
    {
        _source = new InMemorySeriesSource();
        for (int host = 0; host < Hosts; host++)
        {
            double[] values = [.. Enumerable.Range(0, 60).Select(i => (double)(i * host))];
            _source.Add(LabelSet.OfMetric("cpu", ("host", $"h{host}"), ("instance", "i"), ("job", "j")), stepMs: 10_000, values);
            _source.Add(LabelSet.OfMetric("bucket", ("host", "h"), ("le", host == Hosts - 1 ? "+Inf" : $"{host}")), stepMs: 10_000, values);
        }

        for (int host = 0; host < Hosts; host++)
        {
            InMemorySeries latency = _source.Series(LabelSet.OfMetric("latency", ("host", $"h{host}")));
            for (int i = 0; i < 60; i++)
            {
                latency.Append(i * 10_000_000_000L, new FloatHistogram
                {
                    Schema = 0,
                    Count = 2 * i,
                    Sum = i,
                    PositiveSpans = new[] { new HistogramSpan(host, 2) },
                    PositiveCounts = new double[] { i, i },
                });
            }
        }

        _source.Add(LabelSet.OfMetric("target_info", ("instance", "i"), ("job", "j"), ("os", "linux")), stepMs: 10_000, [.. Enumerable.Repeat(1.0, 60)]);
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void HeldBytes_AfterAnyEndOfAnyQuery_IsZero(uint queryNumber, byte endNumber, ushort limit)
    {
        string query = Queries[queryNumber % Queries.Length];
        var end = (End)(endNumber % 6);
        var memory = new QueryMemory(end == End.SharedMemoryExhausted ? 1 << 20 : long.MaxValue);
        using MemoryAccount others = memory.Open(long.MaxValue);
        if (end == End.SharedMemoryExhausted)
        {
            others.Take((1 << 20) - limit);
        }

        using var stop = new CancellationTokenSource();
        var clock = new ManualTimeProvider();
        int series = 0;
        _source.BeforeEachSeries = () =>
        {
            bool isTime = Interlocked.Increment(ref series) > limit % Hosts;
            if (end == End.TimedOut && isTime)
            {
                clock.Advance(TimeSpan.FromHours(1));
            }

            if (end == End.Canceled && isTime)
            {
                stop.Cancel();
            }
        };
        var options = new QueryEngineOptions
        {
            Memory = memory,
            Parallelism = 3,
            Thresholds = limit % 2 == 0 ? new ParallelThresholds(0, 100) : ParallelThresholds.Default,
            MaxSamplesPerQuery = end == End.TooManySamples ? (limit % 500) + 1 : 50_000_000,
            MaxBytesPerQuery = end == End.TooManyBytes ? 1 << 20 : 1 << 30,
        };
        int steps = end == End.TooManyBytes ? 3000 : 60; // enough for several queries to hold more than 1 MiB
        RunToItsEnd(new QueryEngine(_source, options, clock), query, steps, stop.Token);

        others.Dispose();
        Assert.That(memory.HeldBytes, Is.Zero, query);
        Assert.That(_source.OpenCursors, Is.Zero, query);
    }

    [TestCaseSource(nameof(Queries))]
    public void HeldSamples_ResultStillHeld_AreThoseOfTheResult(string query)
    {
        using QueryResult result = Engine(new QueryEngineOptions()).Range(query, 0, 590_000, 10_000);

        Assert.That(result.Budget.HeldSamples, Is.EqualTo(result.Series.Sum(series => series.Column.Extent.Count)));
    }

    [Test]
    public void Instant_SharedMemoryExhausted_ReportsUsageAndSetting()
    {
        var memory = new QueryMemory(1 << 20);
        using MemoryAccount others = memory.Open(long.MaxValue);
        others.Take(1 << 20);

        Assert.That(() => Engine(new QueryEngineOptions { Memory = memory }).Instant("cpu", 0), Throws.TypeOf<UnavailableException>()
            .With.Message.Contains("Running queries use 1048576 bytes").And.Message.Contains("limit of 1048576 (setting Memory)"));
    }

    [Test]
    public void Range_ExceedsSharedLimitAlone_FailsPermanently()
    {
        var options = new QueryEngineOptions { Memory = new QueryMemory(1 << 20), MaxPointsPerSeries = 1 << 20 };

        Assert.That(() => Engine(options).Range("cpu", 0, 599_999, 1), Throws.TypeOf<LimitExceededException>()
            .With.Message.Contains("The query alone would use").And.Message.Contains("limit of 1048576 (setting Memory)"));
    }

    [Test]
    public void Range_HugeSubquery_IsRejectedBeforeAllocating()
    {
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.That(
            () => Engine(new QueryEngineOptions()).Instant("max_over_time(vector(time() + (time() + time()))[10y:1s])", 0),
            Throws.TypeOf<LimitExceededException>().With.Message.Contains("MaxSamplesPerQuery").Or.Message.Contains("MaxBytesPerQuery"));
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(1 << 20));
    }

    [Test]
    public void Range_OneSeriesAndManyLongWindows_StopsWithinTheSeries()
    {
        using var stop = new CancellationTokenSource();
        var source = new InMemorySeriesSource();
        source.Add(LabelSet.OfMetric("m"), stepMs: 1, [.. Enumerable.Range(0, 200_000).Select(i => (double)i)]);
        source.BeforeEachSeries = stop.Cancel;

        Assert.That(
            () => new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System)
                .Range("stddev_over_time(m[10y])", 190_000, 200_000, 1, null, stop.Token),
            Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public void Progress_AfterQuery_ReportsReadCounts()
    {
        var progress = new QueryProgress();
        using QueryResult result = Engine(new QueryEngineOptions()).Range("sum(cpu)", 0, 590_000, 10_000, new QueryParameters { Progress = progress });

        Assert.That(progress.SeriesRead, Is.EqualTo(Hosts));
        Assert.That(progress.SamplesRead, Is.EqualTo(Hosts * 60));
        Assert.That(progress.HeldBytes, Is.Positive);
    }

    private QueryEngine Engine(QueryEngineOptions options) => new(_source, options, new ManualTimeProvider());

    private static void RunToItsEnd(QueryEngine engine, string query, int steps, CancellationToken stop)
    {
        try
        {
            engine.Range(query, 0, (steps - 1) * 10_000L, 10_000, null, stop).Dispose();
        }
        catch (Exception error) when (error is LimitExceededException or UnavailableException or QueryTimeoutException or OperationCanceledException)
        {
            // Any outcome is acceptable; the caller checks that memory was released.
        }
    }
}
