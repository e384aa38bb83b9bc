using System.Runtime.CompilerServices;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.Otlp;

/// <summary>The Metric message without its points, which are read one by one.</summary>
/// <remarks>
/// Fields: 1 name, 2 description, 3 unit; one of 5 gauge, 7 sum, 9 histogram, 10 exponential histogram, 11 summary. Each of those: 1 points,
/// 2 temporality, and for a sum 3 whether it is monotonic. Source: opentelemetry-proto, metrics/v1/metrics.proto.
/// </remarks>
internal ref struct MetricMessage
{
    /// <summary>The tag of a data point, for all metric types.</summary>
    public const uint PointTag = (1 << 3) | LengthDelimited;

    private const uint Varint = 0;
    private const uint LengthDelimited = 2;

    private const uint NameTag = (1 << 3) | LengthDelimited;
    private const uint DescriptionTag = (2 << 3) | LengthDelimited;
    private const uint UnitTag = (3 << 3) | LengthDelimited;
    private const uint GaugeTag = (5 << 3) | LengthDelimited;
    private const uint SumTag = (7 << 3) | LengthDelimited;
    private const uint HistogramTag = (9 << 3) | LengthDelimited;
    private const uint ExponentialHistogramTag = (10 << 3) | LengthDelimited;
    private const uint SummaryTag = (11 << 3) | LengthDelimited;
    private const uint TemporalityTag = (2 << 3) | Varint;
    private const uint MonotonicTag = (3 << 3) | Varint;

    /// <summary>The name as the sender wrote it.</summary>
    public ReadOnlySpan<byte> Name;

    /// <summary>The help text.</summary>
    public ReadOnlySpan<byte> Description;

    /// <summary>The unit in UCUM notation.</summary>
    public ReadOnlySpan<byte> Unit;

    /// <summary>The encoded name, description and unit, which identify the metric.</summary>
    public ReadOnlySpan<byte> Head;

    /// <summary>The message that holds the points.</summary>
    public ReadOnlySpan<byte> Data;

    /// <summary>The metric type; None if absent or unknown.</summary>
    public MetricKind Kind;

    /// <summary>The aggregation temporality; cumulative for types that have none.</summary>
    public Temporality Temporality;

    /// <summary>Distinguishes metrics with the same name, description and unit. Less than <see cref="SeriesTree.Siblings"/>.</summary>
    public readonly ulong Siblings => (ulong)Kind | (Temporality == Temporality.Delta ? 8UL : 0);

    /// <summary>Reads a metric; returns false if it is malformed. Its points are not validated.</summary>
    /// <param name="message">The message.</param>
    /// <param name="scattered">Joins non-contiguous fields of the head.</param>
    public bool TryRead(ReadOnlySpan<byte> message, ScatteredField scattered)
    {
        Temporality = Temporality.Cumulative;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            int start = reader.Position;
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                NameTag => reader.TryReadBytes(out Name),
                DescriptionTag => reader.TryReadBytes(out Description),
                UnitTag => reader.TryReadBytes(out Unit),
                GaugeTag or SumTag or HistogramTag or ExponentialHistogramTag or SummaryTag => TryReadData(ref reader, KindOf(tag)),
                _ => reader.TrySkip(tag),
            };
            if (isRead && tag is NameTag or DescriptionTag or UnitTag)
            {
                Head = Head.Length == start ? message[..reader.Position] : scattered.Join(Head, message[start..reader.Position]);
            }
        }

        return isRead && (Kind is MetricKind.None or MetricKind.Gauge or MetricKind.Summary || TryReadTemporality());
    }

    private static MetricKind KindOf(uint dataTag) => dataTag switch
    {
        GaugeTag => MetricKind.Gauge,
        SumTag => MetricKind.UpDownCounter,
        HistogramTag => MetricKind.Histogram,
        ExponentialHistogramTag => MetricKind.ExponentialHistogram,
        _ => MetricKind.Summary,
    };

    // The last field of a oneof wins.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadData(scoped ref ProtobufReader reader, MetricKind kind)
    {
        Kind = kind;
        return reader.TryReadBytes(out Data);
    }

    // Most senders write the temporality after the points.
    private bool TryReadTemporality()
    {
        ulong temporality = 0;
        ulong isMonotonic = 0;
        var reader = new ProtobufReader(Data);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                PointTag => reader.TryReadBytes(out _),
                TemporalityTag => reader.TryReadVarint(out temporality),
                MonotonicTag when Kind == MetricKind.UpDownCounter => reader.TryReadVarint(out isMonotonic),
                _ => reader.TrySkip(tag),
            };
        }

        Kind = isMonotonic != 0 ? MetricKind.Counter : Kind;
        Temporality = temporality <= (ulong)Temporality.Cumulative ? (Temporality)temporality : Temporality.Unspecified;
        return isRead;
    }
}
