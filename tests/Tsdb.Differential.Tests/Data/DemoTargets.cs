namespace Tsdb.Differential.Tests.Data;

/// <summary>The data for the compliance queries: 3 targets scraped every 5 s, each with one restart and a classic histogram of requests.</summary>
internal static class DemoTargets
{
    private const int ScrapeSeconds = 5;
    private const int Scrapes = 1440;

    private static readonly (string Method, string Path, string Status, int Rate)[] Requests =
    [
        ("GET", "/api/foo", "200", 6), ("GET", "/api/foo", "500", 0), ("POST", "/api/foo", "200", 3),
        ("GET", "/api/bar", "200", 5), ("POST", "/api/bar", "200", 2), ("GET", "/api/nonexistent", "404", 1),
    ];

    private static readonly (string Bound, int Share)[] Buckets =
        [("0.001", 0), ("0.005", 1), ("0.01", 6), ("0.025", 14), ("0.05", 18), ("0.1", 19), ("0.25", 20), ("+Inf", 20)];

    /// <summary>All series of all targets.</summary>
    public static IEnumerable<DataSeries> Series() => Enumerable.Range(0, 3).SelectMany(SeriesOf);

    private static IEnumerable<DataSeries> SeriesOf(int target) =>
        [.. Gauges(target), .. Counters(target), Intermittent(target), .. Requests.SelectMany(request => Histogram(target, request))];

    private static IEnumerable<DataSeries> Gauges(int i)
    {
        yield return Series("up", i, _ => 1);
        yield return Series("demo_num_cpus", i, _ => 4);
        yield return Series("demo_memory_usage_bytes", i, k => Used(i, k), ("type", "used"));
        yield return Series("demo_memory_usage_bytes", i, k => Cached(i, k), ("type", "cached"));
        yield return Series("demo_memory_usage_bytes", i, k => Buffers(i, k), ("type", "buffers"));
        yield return Series("demo_memory_usage_bytes", i, k => 8_589_934_592 - Used(i, k) - Cached(i, k) - Buffers(i, k), ("type", "free"));
        yield return Series("demo_disk_total_bytes", i, _ => 100_000_000_000);
        yield return Series("demo_disk_usage_bytes", i, k => 10_000_000_000 + ((k + (400 * i)) % 1300 * 61_000_000.0) + (1000 * (k % 7)));
        yield return Series(
            "demo_batch_last_success_timestamp_seconds", i, k => DataSeries.StartSeconds - 40 + (300 * (((ScrapeSeconds * k) + (20 * i)) / 300)));
    }

    private static double Used(long i, long k) => 3_000_000_000 + (4096 * (((7919 * k) + (104_729 * i)) % 65_536));

    private static double Cached(long i, long k) => 2_000_000_000 + (4096 * (((6151 * k) + (15_485_863 * i)) % 32_768));

    private static double Buffers(long i, long k) => 1_000_000_000 + (4096 * (((3571 * k) + (7 * i)) % 16_384));

    private static IEnumerable<DataSeries> Counters(int i)
    {
        yield return Counter(i, "user", j => 5 + (((13 * j) + (5 * i)) % 100 / 25.0));
        yield return Counter(i, "system", j => 2 + (((7 * j) + (3 * i)) % 50 / 25.0));
        yield return Counter(i, "idle", j => 9 - (((11 * j) + i) % 75 / 25.0));
    }

    private static DataSeries Counter(int i, string mode, Func<int, double> increment)
    {
        double sum = 0;
        return Series("demo_cpu_usage_seconds_total", i, k => sum = SinceRestart(i, k) == 0 ? 0 : sum + increment(SinceRestart(i, k)), ("mode", mode));
    }

    private static DataSeries Intermittent(int i)
    {
        DataSeries series = Series("demo_intermittent_metric", i, _ => 1);
        for (int k = Scrapes; k >= 0; k--)
        {
            long seconds = series.Samples[k].TimestampMs / 1000;
            if (seconds / 60 % 2 == 0)
            {
                continue;
            }

            if (seconds % 60 < ScrapeSeconds)
            {
                series.Samples[k] = (seconds * 1000, DataSeries.Stale);
            }
            else
            {
                series.Samples.RemoveAt(k);
            }
        }

        return series;
    }

    private static IEnumerable<DataSeries> Histogram(int i, (string Method, string Path, string Status, int Rate) request)
    {
        const string name = "demo_api_request_duration_seconds";
        (string, string)[] labels = [("method", request.Method), ("path", request.Path), ("status", request.Status)];
        int rate = 3 + i + request.Rate;
        foreach ((string bound, int share) in Buckets)
        {
            yield return Series($"{name}_bucket", i, k => SinceRestart(i, k) * rate * share / 20, [.. labels, ("le", bound)]);
        }

        yield return Series($"{name}_count", i, k => SinceRestart(i, k) * rate, labels);
        yield return Series($"{name}_sum", i, k => 0.02 * (SinceRestart(i, k) * rate), labels);
    }

    private static int SinceRestart(int i, int k) => k < 1000 + (10 * i) ? k : k - 1000 - (10 * i);

    private static DataSeries Series(string name, int i, Func<int, double> valueAt, params (string Name, string Value)[] labels) => new(
        [("__name__", name), ("instance", $"demo.promlabs.com:1000{i}"), ("job", "demo"), .. labels],
        [.. Enumerable.Range(0, Scrapes + 1).Select(k => ((DataSeries.StartSeconds + (ScrapeSeconds * k)) * 1000, valueAt(k)))]);
}
