using OpenTelemetry.Metrics;
using Tsdb.Ingest.Otlp;
using Tsdb.Storage.Records;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>What the exporter remembers of one instrument between exports. Not thread-safe.</summary>
/// <param name="metric">The instrument's metric.</param>
/// <param name="tags">The tags that distinguish its series from those of earlier instruments with the same name.</param>
internal sealed class MetricStream(Metric metric, KeyValuePair<string, object?>[] tags)
{
    private readonly Dictionary<byte[], long> _lastExports = new(BytesComparer.Instance); // by encoded attributes

    public Metric Metric => metric;

    public KeyValuePair<string, object?>[] Tags => tags;

    /// <summary>True for gauges and up-down counters, whose last value would count for 5 more minutes without a staleness marker.</summary>
    public bool GoesStale { get; } = KindOf(metric.MetricType) is MetricKind.Gauge or MetricKind.UpDownCounter;

    public static MetricKind KindOf(MetricType type) => type switch
    {
        MetricType.LongGauge or MetricType.DoubleGauge => MetricKind.Gauge,
        MetricType.LongSum or MetricType.DoubleSum => MetricKind.Counter,
        MetricType.Histogram => MetricKind.Histogram,
        MetricType.ExponentialHistogram => MetricKind.ExponentialHistogram,
        _ => MetricKind.UpDownCounter,
    };

    /// <summary>Records that an export has a point.</summary>
    public void Note(ReadOnlySpan<byte> attributes, long export)
    {
        Dictionary<byte[], long>.AlternateLookup<ReadOnlySpan<byte>> lookup = _lastExports.GetAlternateLookup<ReadOnlySpan<byte>>();
        lookup[attributes] = export;
    }

    /// <summary>Returns the attributes of the earlier points that an export lacks.</summary>
    public IEnumerable<byte[]> VanishedIn(long export) => _lastExports.Where(entry => entry.Value != export).Select(entry => entry.Key);

    public void ForgetVanishedIn(long export) => Array.ForEach([.. VanishedIn(export)], attributes => _lastExports.Remove(attributes));
}
