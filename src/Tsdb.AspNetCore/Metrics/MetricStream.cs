using OpenTelemetry.Metrics;
using Tsdb.Ingest.Otlp;
using Tsdb.Storage.Records;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>What the exporter remembers of one instrument between exports. Not thread-safe.</summary>
/// <param name="metric">The instrument's metric.</param>
/// <param name="tags">The tags that distinguish its series from those of earlier instruments with the same name.</param>
/// <param name="options">How the receiver translates names.</param>
internal sealed class MetricStream(Metric metric, KeyValuePair<string, object?>[] tags, OtlpOptions options)
{
    private readonly Dictionary<byte[], TagSet> _tagSets = new(BytesComparer.Instance); // by encoded attributes; the SDK limits their number
    private readonly HashSet<(ulong LabelHash, int Number)> _usedNumbers = [];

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
    /// <param name="attributes">The point's encoded attributes.</param>
    /// <param name="field">Their field number.</param>
    /// <param name="export">The number of the export.</param>
    /// <param name="start">The start time of the point's tag set, if it is new.</param>
    /// <returns>The tag set's start time, and its number: 1, or more if other tag sets have had the same labels before.</returns>
    public (int Number, DateTimeOffset Start) Note(ReadOnlySpan<byte> attributes, uint field, long export, DateTimeOffset start)
    {
        if (!_tagSets.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(attributes, out TagSet? known))
        {
            ulong hash = HashOfLabels(attributes, field);
            int number = 1;
            while (!_usedNumbers.Add((hash, number)))
            {
                number++;
            }

            _tagSets.Add(attributes.ToArray(), known = new TagSet(hash, number, start));
        }

        known.LastExport = export;
        return (known.Number, known.Start);
    }

    /// <summary>Returns the attributes and numbers of the earlier points that an export lacks.</summary>
    public IEnumerable<(byte[] Attributes, int Number)> VanishedIn(long export) =>
        _tagSets.Where(entry => entry.Value.LastExport is { } last && last != export).Select(entry => (entry.Key, entry.Value.Number));

    public void ForgetVanishedIn(long export)
    {
        foreach ((byte[] attributes, TagSet set) in _tagSets.Where(entry => entry.Value.LastExport != export))
        {
            set.LastExport = null;
            if (metric.Temporality == AggregationTemporality.Delta) // the SDK releases these too, so nothing else would limit them
            {
                _tagSets.Remove(attributes);
                _usedNumbers.Remove((set.LabelHash, set.Number));
            }
        }
    }

    // A label is text, and an empty one is absent. The sum does not depend on the order, which escaping may change.
    private ulong HashOfLabels(ReadOnlySpan<byte> attributes, uint field) => (new AttributeReader().Read(attributes, (field << 3) | 2) ?? [])
        .Where(tag => tag.Value.Length > 0)
        .Aggregate(0UL, (sum, tag) => unchecked(sum + AttributeReader.Hash([(options.LabelOf(tag.Name), tag.Value)], seed: 0)));

    private sealed record TagSet(ulong LabelHash, int Number, DateTimeOffset Start)
    {
        /// <summary>Null once it is marked as stale.</summary>
        public long? LastExport { get; set; }
    }
}
