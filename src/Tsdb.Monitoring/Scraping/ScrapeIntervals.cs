using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Prometheus' summary of the actual time between two scrapes of a target, for each configured interval. Safe for concurrent use.</summary>
internal sealed class ScrapeIntervals
{
    private const string Name = "prometheus_target_interval_length_seconds";
    private const int MaxIntervals = 100; // a label can give each target its own

    private static readonly double[] Quantiles = [0.01, 0.05, 0.5, 0.9, 0.99];

    private readonly ConcurrentDictionary<TimeSpan, Summary> _summaries = [];
    private readonly TimeProvider _time;

    public ScrapeIntervals(Meter meter, TimeProvider time)
    {
        _time = time;
        meter.CreateObservableGauge(
            Name,
            () =>
                from summary in _summaries.Values
                from rank in Quantiles
                select new Measurement<double>(summary.Recent.Quantile(rank), summary.Tag, new("quantile", rank.ToString(CultureInfo.InvariantCulture))),
            description: "Quantiles of the actual time between recent scrapes of a target.");
        Observe("sum", summary => summary.TotalSeconds, "The total time between scrapes.");
        Observe("count", summary => summary.Count, "The number of times between scrapes.");

        // A counter would get the suffix _total.
        void Observe(string suffix, Func<Summary, double> value, string description) => meter.CreateObservableGauge(
            $"{Name}_{suffix}", () => _summaries.Values.Select(summary => new Measurement<double>(value(summary), summary.Tag)), description: description);
    }

    /// <summary>Formats an interval as Go does, since dashboards select it by that text: 1m0s for a minute.</summary>
    public static string LabelOf(TimeSpan interval)
    {
        decimal seconds = interval.Seconds + (interval.Milliseconds / 1000m);
        return interval.TotalSeconds switch
        {
            < 1 => string.Create(CultureInfo.InvariantCulture, $"{interval.Milliseconds}ms"),
            < 60 => string.Create(CultureInfo.InvariantCulture, $"{seconds}s"),
            < 3600 => string.Create(CultureInfo.InvariantCulture, $"{interval.Minutes}m{seconds}s"),
            _ => string.Create(CultureInfo.InvariantCulture, $"{(long)interval.TotalHours}h{interval.Minutes}m{seconds}s"),
        };
    }

    public void Add(TimeSpan configured, TimeSpan actual)
    {
        if (!_summaries.TryGetValue(configured, out Summary? summary) && _summaries.Count < MaxIntervals)
        {
            summary = _summaries.GetOrAdd(configured, new Summary(LabelOf(configured), _time));
        }

        summary?.Add(actual);
    }

    private sealed class Summary(string interval, TimeProvider time)
    {
        private long _ticks;
        private long _count;

        public KeyValuePair<string, object?> Tag => new("interval", interval);

        public RecentDurations Recent { get; } = new(time);

        public double TotalSeconds => (double)Interlocked.Read(ref _ticks) / TimeSpan.TicksPerSecond;

        public long Count => Interlocked.Read(ref _count);

        public void Add(TimeSpan actual)
        {
            Recent.Add(actual.TotalSeconds);
            Interlocked.Add(ref _ticks, actual.Ticks);
            Interlocked.Increment(ref _count);
        }
    }
}
