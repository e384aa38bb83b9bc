using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the message HistogramDataPoint. Not thread-safe; reused.</summary>
/// <remarks>Fields: 2 start, 3 time, 4 count, 5 sum, 6 counts of the buckets, 7 their bounds, 8 exemplars, 9 attributes, 10 flags.</remarks>
internal sealed class HistogramPointMessage
{
    /// <summary>The tag of the attributes.</summary>
    public const uint AttributeTag = (9 << 3) | LengthDelimited;

    private const uint Fixed64 = 1;
    private const uint LengthDelimited = 2;

    private const uint CountTag = (4 << 3) | Fixed64;
    private const uint SumTag = (5 << 3) | Fixed64;
    private const uint BucketCountsField = 6;
    private const uint BoundsField = 7;
    private const uint ExemplarTag = (8 << 3) | LengthDelimited;
    private const uint FlagsTag = 10 << 3;

    private readonly ScatteredField _attributes = new();
    private readonly ScatteredField _exemplars = new();
    private readonly ScatteredField _bounds = new();
    private readonly ScatteredField _counts = new();

    /// <summary>Observations of the point read last.</summary>
    public ulong Count { get; private set; }

    /// <summary>The sum of the observations; null if absent.</summary>
    public double? Sum { get; private set; }

    /// <summary>True if it has more bounds or counts than <see cref="SeriesLimits.MaxHistogramBuckets"/>; then not all of them were read.</summary>
    public bool IsTooLarge { get; private set; }

    /// <summary>Reads a point; false when it is malformed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="point">Receives the fields common to all point types.</param>
    /// <param name="bounds">The upper bounds of all buckets but the last, 8 bytes each.</param>
    /// <param name="counts">The observations in each bucket, 8 bytes each.</param>
    public bool TryRead(ReadOnlySpan<byte> message, scoped ref PointFields point, out ReadOnlySpan<byte> bounds, out ReadOnlySpan<byte> counts)
    {
        Count = 0;
        Sum = null;
        IsTooLarge = false;
        ReadOnlySpan<byte> allBounds = default;
        ReadOnlySpan<byte> allCounts = default;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            int start = reader.Position;
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                PointFields.StartTag => reader.TryReadFixed64(out point.StartNs),
                PointFields.TimeTag => reader.TryReadFixed64(out point.TimeNs),
                CountTag => TryReadCount(ref reader),
                SumTag => TryReadSum(ref reader),
                AttributeTag => point.TryReadAttributes(ref reader, message, start, tag, _attributes),
                ExemplarTag => point.TryReadExemplar(ref reader, message, start, _exemplars),
                FlagsTag => point.TryReadFlags(ref reader, tag),
                _ when tag >> 3 == BucketCountsField => TryReadNumbers(ref reader, message, tag, _counts, ref allCounts),
                _ when tag >> 3 == BoundsField => TryReadNumbers(ref reader, message, tag, _bounds, ref allBounds),
                _ => reader.TrySkip(tag),
            };
        }

        bounds = allBounds;
        counts = allCounts;
        return isRead;
    }

    // Packed or unpacked.
    private bool TryReadNumbers(
        scoped ref ProtobufReader reader, ReadOnlySpan<byte> message, uint tag, ScatteredField scattered, scoped ref ReadOnlySpan<byte> numbers)
    {
        ReadOnlySpan<byte> part;
        switch (tag & 7)
        {
            case LengthDelimited when reader.TryReadBytes(out part) && part.Length % sizeof(ulong) == 0:
                break;
            case Fixed64 when reader.TryReadFixed64(out _):
                part = message.Slice(reader.Position - sizeof(ulong), sizeof(ulong));
                break;
            default:
                return false;
        }

        IsTooLarge |= numbers.Length + part.Length > SeriesLimits.MaxHistogramBuckets * sizeof(ulong);
        numbers = IsTooLarge ? numbers : scattered.Join(numbers, part);
        return true;
    }

    private bool TryReadCount(scoped ref ProtobufReader reader)
    {
        bool isRead = reader.TryReadFixed64(out ulong count);
        Count = count;
        return isRead;
    }

    private bool TryReadSum(scoped ref ProtobufReader reader)
    {
        bool isRead = reader.TryReadDouble(out double sum);
        Sum = sum;
        return isRead;
    }
}
