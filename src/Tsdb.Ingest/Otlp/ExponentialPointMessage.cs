using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the message ExponentialHistogramDataPoint into a native histogram. Not thread-safe; reused.</summary>
/// <remarks>
/// Fields: 1 attributes, 2 start, 3 time, 4 count, 5 sum, 6 scale, 7 observations of zero, 8 and 9 positive and negative buckets (each 1 offset,
/// 2 counts), 10 flags, 11 exemplars. Bucket <em>i</em> here is bucket <em>i</em> + 1 of a native histogram, whose schema is the scale.
/// </remarks>
internal sealed class ExponentialPointMessage
{
    /// <summary>The tag of the attributes.</summary>
    public const uint AttributeTag = (1 << 3) | LengthDelimited;

    private const int CoarsestScale = -4;
    private const int FinestScale = 8;
    private const int MaxScale = 32; // finer buckets would be narrower than double precision

    /// <summary>The zero threshold that Prometheus assigns to every histogram, regardless of the one sent.</summary>
    private const double ZeroThreshold = 1e-128;

    private const uint Varint = 0;
    private const uint Fixed64 = 1;
    private const uint LengthDelimited = 2;

    private const uint CountTag = (4 << 3) | Fixed64;
    private const uint SumTag = (5 << 3) | Fixed64;
    private const uint ScaleTag = (6 << 3) | Varint;
    private const uint ZeroCountTag = (7 << 3) | Fixed64;
    private const uint PositiveTag = (8 << 3) | LengthDelimited;
    private const uint NegativeTag = (9 << 3) | LengthDelimited;
    private const uint FlagsTag = (10 << 3) | Varint;
    private const uint ExemplarTag = (11 << 3) | LengthDelimited;

    private readonly ScatteredField _attributes = new();
    private readonly ScatteredField _exemplars = new();
    private readonly BucketLayout _positive = new();
    private readonly BucketLayout _negative = new();
    private ulong _count, _zeroCount, _scale;
    private double _sum;

    private int Scale => (int)ProtobufReader.Unfold((uint)_scale);

    /// <summary>Reads a point; false when it is malformed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="point">Receives the fields common to all point types.</param>
    /// <param name="fault">Receives the reason if the point cannot be converted to a native histogram.</param>
    /// <param name="histogram">Receives the histogram.</param>
    public bool TryRead(ReadOnlySpan<byte> message, scoped ref PointFields point, out SeriesFault fault, out IntegerHistogram? histogram)
    {
        _count = _zeroCount = _scale = 0;
        _sum = 0;
        fault = SeriesFault.None;
        histogram = null;
        ReadOnlySpan<byte> positive = default, negative = default;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            int start = reader.Position;
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                PointFields.StartTag => reader.TryReadFixed64(out point.StartNs),
                PointFields.TimeTag => reader.TryReadFixed64(out point.TimeNs),
                CountTag => reader.TryReadFixed64(out _count),
                SumTag => reader.TryReadDouble(out _sum),
                ScaleTag => reader.TryReadVarint(out _scale),
                ZeroCountTag => reader.TryReadFixed64(out _zeroCount),
                PositiveTag => reader.TryReadBytes(out positive),
                NegativeTag => reader.TryReadBytes(out negative),
                AttributeTag => point.TryReadAttributes(ref reader, message, start, tag, _attributes),
                ExemplarTag => point.TryReadExemplar(ref reader, message, start, _exemplars),
                FlagsTag => point.TryReadFlags(ref reader, tag),
                _ => reader.TrySkip(tag),
            };
        }

        if (!isRead || !TryReadBuckets(positive, _positive) || !TryReadBuckets(negative, _negative))
        {
            return false;
        }

        fault = Check(point.IsStale);
        histogram = fault == SeriesFault.None ? Build(point.IsStale) : null;
        return true;
    }

    private SeriesFault Check(bool isStale)
    {
        if (Scale is < CoarsestScale or > MaxScale)
        {
            return SeriesFault.ScaleOutOfRange;
        }

        if (_positive.PartCount + _negative.PartCount > BucketLayout.MaxParts)
        {
            return SeriesFault.HistogramTooLarge;
        }

        // A NaN observation is counted but belongs to no bucket.
        ulong total = _zeroCount + _positive.Total + _negative.Total;
        return isStale || total == _count || (double.IsNaN(_sum) && total < _count) ? SeriesFault.None : SeriesFault.BadHistogramCount;
    }

    private IntegerHistogram Build(bool isStale) => isStale
        ? new() { Schema = Math.Min(Scale, FinestScale), Sum = StalenessMarker.Value, Count = 0 }
        : new()
        {
            Schema = Math.Min(Scale, FinestScale),
            ZeroThreshold = ZeroThreshold,
            Sum = _sum,
            Count = _count,
            ZeroCount = _zeroCount,
            PositiveSpans = _positive.Spans,
            PositiveCounts = _positive.Counts,
            NegativeSpans = _negative.Spans,
            NegativeCounts = _negative.Counts,
        };

    // Buckets finer than the highest schema are merged.
    private bool TryReadBuckets(ReadOnlySpan<byte> message, BucketLayout buckets)
    {
        const uint offsetTag = (1 << 3) | Varint;
        const uint countsTag = (2 << 3) | LengthDelimited;
        const uint countTag = (2 << 3) | Varint;
        buckets.Clear();
        int shift = Math.Clamp(Scale - FinestScale, 0, MaxScale);
        ulong offset = 0;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && (tag == offsetTag ? reader.TryReadVarint(out offset) : reader.TrySkip(tag));
        }

        long index = ProtobufReader.Unfold((uint)offset);
        reader = new ProtobufReader(message);
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag);
            if (!isRead || tag is not (countsTag or countTag))
            {
                isRead = isRead && reader.TrySkip(tag);
                continue;
            }

            // Packed or unpacked.
            ReadOnlySpan<byte> packed = default;
            ulong count = 0;
            isRead = tag == countsTag ? reader.TryReadBytes(out packed) : reader.TryReadVarint(out count);
            buckets.Add((index >> shift) + 1, count);
            index += tag == countTag ? 1 : 0;
            var counts = new ProtobufReader(packed);
            while (isRead && !counts.IsAtEnd)
            {
                isRead = counts.TryReadVarint(out count);
                buckets.Add((index++ >> shift) + 1, count);
            }
        }

        return isRead;
    }
}
