using System.Globalization;

namespace Tsdb.Differential.Tests.Data;

/// <summary>
/// The data for random queries: counters with resets, gauges with NaN, infinities and gaps, series that disappear and reappear with and without staleness
/// markers, ties, valid and invalid classic histograms, changing info metrics, and names and values that need quoting.
/// </summary>
internal sealed class VariedMetrics(Random random)
{
    private const int ScrapeMs = 15_000;

    private static readonly string[] Jobs = ["api", "web"];
    private static readonly string[] Instances = ["a:80", "b:80", "c:81"];
    private static readonly string[] Bounds = ["0.1", "0.5", "1", "2.5", "+Inf"];

    /// <summary>The metrics that queries can use.</summary>
    public static Metric[] All { get; } =
    [
        new("http_requests_total", MetricKind.Counter, "job", "instance", "code"),
        new("cpu_seconds_total", MetricKind.Counter, "job", "instance", "mode"),
        new("sent_bytes_total", MetricKind.Counter, "job", "instance"),
        new("temperature", MetricKind.Gauge, "job", "instance"),
        new("balance", MetricKind.Gauge, "job", "instance"),
        new("pressure", MetricKind.Gauge, "job", "instance", "sensor"),
        new("flapping", MetricKind.Gauge, "job", "instance", "shard"),
        new("queue_length", MetricKind.Integer, "job", "instance", "queue"),
        new("replicas", MetricKind.Integer, "job", "instance"),
        new("extremes", MetricKind.Extreme, "kind"),
        new("latency_seconds_bucket", MetricKind.Buckets, "job", "instance", "le"),
        new("broken_bucket", MetricKind.Buckets, "job", "le"),
        new("target_info", MetricKind.Info, "job", "instance", "version"),
        new("release_info", MetricKind.Info, "job", "instance", "release"),
        new("build_info", MetricKind.Info, "job", "instance", "revision"),
        new("odd.name", MetricKind.Gauge, "job", "a label"),
    ];

    /// <summary>All series.</summary>
    public List<DataSeries> Series()
    {
        List<DataSeries> all = [.. Extremes(), .. Broken()];
        foreach (string job in Jobs)
        {
            foreach (string instance in Instances)
            {
                all.AddRange(OfInstance([("job", job), ("instance", instance)]));
            }

            all.Add(Of("odd.name", Walk(10, 1), ("job", job), ("a label", "\u00fcn\u00ef \"quoted\"\nline")));
            all.Add(Of("odd.name", Walk(20, 1), ("job", job), ("a label", "back\\slash")));
            all.Add(Of("odd.name", Walk(30, 1), ("job", job), ("a label", new string('l', 200))));
            all.Add(Of("odd.name", Walk(40, 1), ("job", job), ("a label", new string('l', 300))));
        }

        return all;
    }

    private IEnumerable<DataSeries> OfInstance((string, string)[] labels)
    {
        foreach (string code in (string[])["200", "404", "500"])
        {
            yield return Of("http_requests_total", Grow(code == "200" ? 30 : 2, isInteger: true), [.. labels, ("code", code)]);
        }

        yield return Thin(Jitter(Of("cpu_seconds_total", Grow(5, isInteger: false), [.. labels, ("mode", "user")])), 0.1);
        yield return Jitter(Of("cpu_seconds_total", Grow(10, isInteger: false), [.. labels, ("mode", "idle")]));
        yield return Thin(Of("sent_bytes_total", Grow(1e6, isInteger: true), labels), 0.3);
        yield return Of("temperature", WithNonFiniteValues(Walk(20, 0.5)), labels);
        yield return Of("balance", Walk(-50, 20), labels);
        yield return Jitter(Of("pressure", Walk(1013, 2), [.. labels, ("sensor", "in")]));
        yield return Thin(Jitter(Of("pressure", Walk(990, 3), [.. labels, ("sensor", "out")])), 0.5);
        for (int shard = 0; shard < 4; shard++)
        {
            yield return Flap(Of("flapping", Walk(5, 1), [.. labels, ("shard", shard.ToString(CultureInfo.InvariantCulture))]), marksEnds: shard % 2 == 0);
        }

        yield return Of("queue_length", _ => random.Next(4), [.. labels, ("queue", "in")]);
        yield return Of("queue_length", _ => random.Next(4), [.. labels, ("queue", "out")]);
        yield return Of("replicas", _ => 3 + random.Next(2), labels);
        yield return Of("target_info", _ => 1, [.. labels, ("version", $"1.{random.Next(3)}"), ("region", "eu")]);
        int change = random.Next(100, 380);
        yield return Cut(Of("release_info", _ => 1, [.. labels, ("release", "old")]), 0, change);
        yield return Cut(Of("release_info", _ => 1, [.. labels, ("release", "new")]), change, int.MaxValue);
        yield return Of("build_info", _ => 1, [.. labels, ("revision", $"r{random.Next(3)}")]);
        foreach (DataSeries series in Histogram("latency_seconds", labels))
        {
            yield return series;
        }
    }

    private IEnumerable<DataSeries> Histogram(string name, (string, string)[] labels)
    {
        var counts = new double[Bounds.Length];
        var buckets = Bounds.Select(bound => Of($"{name}_bucket", _ => 0, [.. labels, ("le", bound)])).ToList();
        DataSeries sum = Of($"{name}_sum", Grow(3, isInteger: false), labels);
        for (int k = 0; k < sum.Samples.Count; k++)
        {
            double more = 0;
            for (int b = 0; b < Bounds.Length; b++)
            {
                more += random.Next(5);
                counts[b] = k % 200 == 199 ? 0 : counts[b] + more;
                buckets[b].Samples[k] = (buckets[b].Samples[k].TimestampMs, counts[b]);
            }
        }

        DataSeries count = Of($"{name}_count", _ => 0, labels);
        count.Samples.Clear();
        count.Samples.AddRange(buckets[^1].Samples);
        return [.. buckets, count, sum];
    }

    // Invalid histograms: a missing +Inf bucket, non-monotonic counts, and a non-numeric bound.
    private IEnumerable<DataSeries> Broken() =>
    [
        Of("broken_bucket", Grow(1, isInteger: true), ("job", "api"), ("le", "1")), Of("broken_bucket", Grow(2, isInteger: true), ("job", "api"), ("le", "2")),
        Of("broken_bucket", Grow(9, isInteger: true), ("job", "web"), ("le", "1")), Of("broken_bucket", Grow(3, isInteger: true), ("job", "web"), ("le", "5")),
        Of("broken_bucket", Grow(12, isInteger: true), ("job", "web"), ("le", "+Inf")),
        Of("broken_bucket", Grow(4, isInteger: true), ("job", "web"), ("le", "many")),
    ];

    private static IEnumerable<DataSeries> Extremes() =>
        new[]
        {
            ("huge", 1.5e308), ("huge too", 1.6e308), ("tiny", 1e-300), ("zero", 0.0), ("minus zero", -0.0), ("inf", double.PositiveInfinity),
            ("minus inf", double.NegativeInfinity), ("nan", double.NaN), ("big integer", 9007199254740993.0), ("tenth", 0.1),
        }.Select(pair => Of("extremes", _ => pair.Item2, ("kind", pair.Item1)));

    private Func<int, double> Grow(double rate, bool isInteger)
    {
        double value = 0;
        return _ => value = random.NextDouble() < 0.008 ? 0 : value + (isInteger ? random.Next((int)(2 * rate)) : random.NextDouble() * 2 * rate);
    }

    private Func<int, double> Walk(double from, double step) => _ => from += (random.NextDouble() - 0.5) * 2 * step;

    private Func<int, double> WithNonFiniteValues(Func<int, double> valueAt) => k => random.Next(150) switch
    {
        0 => double.NaN,
        1 => double.PositiveInfinity,
        2 => double.NegativeInfinity,
        _ => valueAt(k),
    };

    private DataSeries Jitter(DataSeries series)
    {
        for (int k = 0; k < series.Samples.Count; k++)
        {
            series.Samples[k] = (series.Samples[k].TimestampMs + random.Next(3000), series.Samples[k].Value);
        }

        return series;
    }

    private DataSeries Thin(DataSeries series, double share)
    {
        series.Samples.RemoveAll(_ => random.NextDouble() < share);
        return series;
    }

    private DataSeries Flap(DataSeries series, bool marksEnds)
    {
        var kept = new List<(long TimestampMs, double Value)>();
        bool isUp = random.Next(2) == 0;
        foreach ((long TimestampMs, double Value) sample in series.Samples)
        {
            bool changes = random.Next(40) == 0;
            if (isUp && changes && marksEnds)
            {
                kept.Add((sample.TimestampMs, DataSeries.Stale));
            }

            isUp ^= changes;
            if (isUp)
            {
                kept.Add(sample);
            }
        }

        return series with { Samples = kept };
    }

    private static DataSeries Cut(DataSeries series, int from, int to)
    {
        List<(long TimestampMs, double Value)> kept = [.. series.Samples.Where((_, k) => k >= from && k < to)];
        if (to < series.Samples.Count)
        {
            kept.Add((series.Samples[to].TimestampMs, DataSeries.Stale));
        }

        return series with { Samples = kept };
    }

    private static DataSeries Of(string name, Func<int, double> valueAt, params (string Name, string Value)[] labels)
    {
        IEnumerable<int> scrapes = Enumerable.Range(0, (int)(DataSeries.DurationSeconds * 1000 / ScrapeMs));
        return new(
            [("__name__", name), .. labels],
            [.. scrapes.Select(k => ((DataSeries.StartSeconds * 1000) + ((long)k * ScrapeMs), valueAt(k)))]);
    }
}
