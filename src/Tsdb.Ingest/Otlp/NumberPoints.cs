using Tsdb.Ingest.Protobuf;
using Tsdb.Model.Samples;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the message NumberDataPoint, of gauges and sums. Not thread-safe; reused.</summary>
/// <remarks>Fields: 2 start, 3 time, 4 value as double or 6 as integer, 5 exemplars, 7 attributes, 8 flags.</remarks>
/// <param name="points">Receives the points.</param>
internal sealed class NumberPoints(PointSink points)
{
    private const uint DoubleTag = (4 << 3) | 1;
    private const uint ExemplarTag = (5 << 3) | 2;
    private const uint IntegerTag = (6 << 3) | 1;
    private const uint AttributeTag = (7 << 3) | 2;
    private const uint FlagsTag = 8 << 3;

    private readonly ScatteredField _attributes = new();
    private readonly ScatteredField _exemplars = new();

    /// <summary>Adds a point; returns false if it is malformed.</summary>
    public bool TryTake(in MetricContext context, ReadOnlySpan<byte> message)
    {
        PointFields point = default;
        return TryRead(message, points.ExpectedAttributes(context.Node), ref point, out double value) && points.TryTake(context, point, AttributeTag, value);
    }

    private bool TryRead(ReadOnlySpan<byte> message, scoped ReadOnlySpan<byte> expectedAttributes, scoped ref PointFields point, out double value)
    {
        value = 0;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            int start = reader.Position;
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                PointFields.StartTag => reader.TryReadFixed64(out point.StartNs),
                PointFields.TimeTag => reader.TryReadFixed64(out point.TimeNs),
                DoubleTag => reader.TryReadDouble(out value),
                IntegerTag => reader.TryReadInteger(out value),
                AttributeTag => point.TryReadAttributes(ref reader, message, start, tag, _attributes, expectedAttributes),
                ExemplarTag => point.TryReadExemplar(ref reader, message, start, _exemplars),
                FlagsTag => point.TryReadFlags(ref reader, tag),
                _ => reader.TrySkip(tag),
            };
        }

        value = point.IsStale ? StalenessMarker.Value : value;
        return isRead;
    }
}
