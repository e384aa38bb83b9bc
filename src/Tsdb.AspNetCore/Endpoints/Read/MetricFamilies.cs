using Tsdb.Ingest.Protobuf;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>
/// Writes samples as length-delimited <c>io.prometheus.client.MetricFamily</c> messages, the only exposition format with native histograms. Not thread-safe.
/// </summary>
/// <remarks>
/// MetricFamily: 1 name, 3 type, 4 metrics. Metric: 1 labels (1 name, 2 value), 5 untyped value (1), 6 timestamp, 7 histogram. Histogram: 2 sum, 4 count, 5
/// schema, 6 zero threshold, 8 zero count, 9 and 12 negative and positive spans (1 offset, 2 length), 11 and 14 their counts; 3 classic buckets (2 upper bound,
/// 4 observations up to it).
/// </remarks>
internal sealed class MetricFamilies
{
    public const string MediaType = "application/vnd.google.protobuf";

    private const ulong Untyped = 3;
    private const ulong Histogram = 4;
    private const ulong GaugeHistogram = 5;

    private readonly ProtobufWriter _families = new();
    private readonly ProtobufWriter _family = new();
    private readonly ProtobufWriter _metric = new();
    private readonly ProtobufWriter _part = new();
    private readonly ProtobufWriter _inner = new();
    private (string Name, ulong Type) _current;

    /// <summary>Adds a sample. The samples of a family must be added consecutively.</summary>
    /// <param name="name">The escaped metric name.</param>
    /// <param name="labels">The other labels, escaped, including <c>instance</c>.</param>
    /// <param name="sample">The sample.</param>
    public void Add(string name, IEnumerable<Label> labels, in FederatedSample sample)
    {
        ulong type = sample.Histogram is not { } histogram ? Untyped
            : histogram.ResetHint == CounterResetHint.Gauge ? GaugeHistogram
            : Histogram;
        if (_current != (name, type))
        {
            EndFamily();
            _current = (name, type);
            _family.Bytes(1, System.Text.Encoding.UTF8.GetBytes(name));
            _family.Integer(3, type);
        }

        _metric.Clear();
        foreach (Label label in labels)
        {
            _part.Clear();
            _part.Bytes(1, System.Text.Encoding.UTF8.GetBytes(label.Name));
            _part.Bytes(2, System.Text.Encoding.UTF8.GetBytes(label.Value));
            _metric.Bytes(1, _part.Written);
        }

        _part.Clear();
        if (sample.Histogram is null)
        {
            _part.Double(1, sample.Value);
            _metric.Bytes(5, _part.Written);
        }
        else
        {
            WriteHistogram(sample.Histogram.ToFloat());
            _metric.Bytes(7, _part.Written);
        }

        _metric.Integer(6, (ulong)Timestamps.ToMilliseconds(sample.TimestampNs));
        _family.Bytes(4, _metric.Written);
    }

    /// <summary>Finishes writing and returns all messages.</summary>
    public byte[] End()
    {
        EndFamily();
        return _families.Written.ToArray();
    }

    private void EndFamily()
    {
        if (_family.Length > 0)
        {
            _families.RawVarint((ulong)_family.Length);
            _families.Raw(_family.Written);
            _family.Clear();
        }
    }

    private void WriteHistogram(FloatHistogram histogram)
    {
        _part.Double(2, histogram.Sum);
        _part.Double(4, histogram.Count);
        if (histogram.Schema == NativeHistogram.CustomBucketsSchema)
        {
            WriteClassicBuckets(histogram);
            return;
        }

        _part.Signed(5, histogram.Schema);
        _part.Double(6, histogram.ZeroThreshold);
        _part.Double(8, histogram.ZeroCount);
        WriteBuckets(9, histogram.NegativeSpans.Span, 11, histogram.NegativeCounts.Span);
        WriteBuckets(12, histogram.PositiveSpans.Span, 14, histogram.PositiveCounts.Span);
    }

    // The format can express custom bounds only as classic buckets, whose counts are cumulative.
    private void WriteClassicBuckets(FloatHistogram histogram)
    {
        var counts = new double[histogram.CustomBounds.Length + 1];
        int bucket = 0;
        int next = 0;
        foreach (HistogramSpan span in histogram.PositiveSpans.Span)
        {
            bucket += span.Offset;
            for (uint i = 0; i < span.Length && bucket < counts.Length; i++)
            {
                counts[bucket++] = histogram.PositiveCounts.Span[next++];
            }
        }

        double total = 0;
        for (int i = 0; i < counts.Length; i++)
        {
            total += counts[i];
            _inner.Clear();
            _inner.Double(2, i < histogram.CustomBounds.Length ? histogram.CustomBounds.Span[i] : double.PositiveInfinity);
            _inner.Double(4, total);
            _part.Bytes(3, _inner.Written);
        }
    }

    private void WriteBuckets(uint spansField, ReadOnlySpan<HistogramSpan> spans, uint countsField, ReadOnlySpan<double> counts)
    {
        HistogramFields.WriteSpans(_part, spansField, spans, _inner);
        foreach (double count in counts)
        {
            _part.Double(countsField, count);
        }
    }
}
