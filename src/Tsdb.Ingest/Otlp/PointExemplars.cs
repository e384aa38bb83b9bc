using System.Buffers.Binary;
using System.Text;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Text;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the exemplars of points and labels them as the Prometheus receiver does. Not thread-safe; reused.</summary>
/// <remarks>
/// Exemplar message fields: 2 time, 3 double value or 6 integer value, 4 span ID, 5 trace ID, 7 filtered attributes. Exemplars are rare, so their series labels
/// are rebuilt instead of cached.
/// </remarks>
/// <param name="sink">Receives the exemplars.</param>
/// <param name="creator">Builds the series labels.</param>
internal sealed class PointExemplars(SampleSink sink, SeriesCreator creator)
{
    /// <summary>The OpenMetrics limit on total label characters. Above it, the attributes are omitted.</summary>
    private const int MaxCharacters = 128;

    private const int TraceBytes = 16;
    private const int SpanBytes = 8;

    private const uint Fixed64 = 1;
    private const uint LengthDelimited = 2;

    private const uint TimeTag = (2 << 3) | Fixed64;
    private const uint DoubleTag = (3 << 3) | Fixed64;
    private const uint SpanTag = (4 << 3) | LengthDelimited;
    private const uint TraceTag = (5 << 3) | LengthDelimited;
    private const uint IntegerTag = (6 << 3) | Fixed64;
    private const uint AttributeTag = (7 << 3) | LengthDelimited;

    private readonly AttributeReader _attributes = new();
    private readonly ExemplarLabels _labels = new();

    /// <summary>Adds the exemplars of a single-series point; returns false if one is malformed. Gauge exemplars are dropped.</summary>
    /// <param name="context">The metric.</param>
    /// <param name="point">The point.</param>
    /// <param name="attributeTag">The tag of its attributes.</param>
    public bool TryTake(in MetricContext context, in PointFields point, uint attributeTag) => TryTake(context, point, attributeTag, hasBuckets: false, []);

    /// <summary>Adds each exemplar of a histogram to the first bucket that contains its value; returns false if one is malformed.</summary>
    /// <param name="context">The metric.</param>
    /// <param name="point">The point.</param>
    /// <param name="attributeTag">The tag of its attributes.</param>
    /// <param name="bounds">The upper bounds of all buckets but the last, 8 bytes each.</param>
    public bool TryTakeByBucket(in MetricContext context, in PointFields point, uint attributeTag, ReadOnlySpan<byte> bounds) =>
        TryTake(context, point, attributeTag, hasBuckets: true, bounds);

    private bool TryTake(in MetricContext context, in PointFields point, uint attributeTag, bool hasBuckets, ReadOnlySpan<byte> bounds)
    {
        if (!creator.TryBegin(context, point.Attributes, attributeTag))
        {
            return false;
        }

        var reader = new ProtobufReader(point.Exemplars);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out _) || !reader.TryReadBytes(out ReadOnlySpan<byte> message) || !TryRead(message, out ulong timeNs, out double value))
            {
                return false;
            }

            if (context.Metric.Kind != MetricKind.Gauge && !double.IsNaN(value)
                && _labels.TryFinish(out ReadOnlySpan<byte> labels)
                && creator.BuildLabels(
                    hasBuckets ? "_bucket"u8 : [], hasBuckets ? "le"u8 : [], hasBuckets ? BoundOf(value, bounds) : "", out ReadOnlySpan<byte> series)
                    == SeriesFault.None)
            {
                sink.AddExemplar(series, labels, (long)(timeNs / 1_000_000), value);
            }
            else
            {
                sink.Tally.ExemplarsDropped++;
            }
        }

        return true;
    }

    // An absent value is NaN.
    private bool TryRead(ReadOnlySpan<byte> message, out ulong timeNs, out double value)
    {
        timeNs = 0;
        value = double.NaN;
        ReadOnlySpan<byte> trace = default, span = default;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                TimeTag => reader.TryReadFixed64(out timeNs),
                DoubleTag => reader.TryReadDouble(out value),
                IntegerTag => reader.TryReadInteger(out value),
                TraceTag => reader.TryReadBytes(out trace),
                SpanTag => reader.TryReadBytes(out span),
                _ => reader.TrySkip(tag),
            };
        }

        if (!isRead || _attributes.Read(message, AttributeTag) is not { } attributes)
        {
            return false;
        }

        _labels.Begin();
        int characters = AddId("trace_id"u8, trace, TraceBytes) + AddId("span_id"u8, span, SpanBytes)
            + attributes.Sum(static attribute => Encoding.UTF8.GetCharCount(attribute.Name) + Encoding.UTF8.GetCharCount(attribute.Value));
        if (characters <= MaxCharacters)
        {
            foreach ((byte[] name, byte[] text) in attributes)
            {
                _labels.Add(name, text);
            }
        }

        return true;
    }

    // An all-zero ID is treated as absent. Returns the number of characters added.
    private int AddId(ReadOnlySpan<byte> name, ReadOnlySpan<byte> id, int length)
    {
        if (id.Length != length || !id.ContainsAnyExcept((byte)0))
        {
            return 0;
        }

        byte[] text = Encoding.ASCII.GetBytes(Convert.ToHexStringLower(id));
        _labels.Add(name, text);
        return name.Length + text.Length;
    }

    // Binary search for the first bound at or above the value, because a point can have thousands of bounds and exemplars.
    private static string BoundOf(double value, ReadOnlySpan<byte> bounds)
    {
        int low = 0;
        for (int high = bounds.Length / sizeof(double); low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = value <= BoundAt(bounds, middle) ? (low, middle) : (middle + 1, high);
        }

        return low < bounds.Length / sizeof(double) ? DoubleText.Plain(BoundAt(bounds, low)) : "+Inf";
    }

    private static double BoundAt(ReadOnlySpan<byte> bounds, int index) => BinaryPrimitives.ReadDoubleLittleEndian(bounds[(index * sizeof(double))..]);
}
