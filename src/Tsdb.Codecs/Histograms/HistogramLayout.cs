using System.Diagnostics.CodeAnalysis;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Histograms;

namespace Tsdb.Codecs.Histograms;

/// <summary>The shape of an integer histogram: flags, schema, zero threshold, bucket spans and custom bounds. Usually shared within a series.</summary>
/// <remarks>Its bytes are those of the histogram, without the sum and the counts (docs/formats/chunks.md#histogram). Immutable and thread-safe.</remarks>
internal sealed class HistogramLayout
{
    private const long FirstNegative = 1L << 40; // offset that sorts negative buckets after all positive ones

    private readonly byte[] _bytes;
    private readonly int _headEnd;
    private readonly int _positiveEnd;
    private readonly int _negativeEnd;

    private HistogramLayout(byte[] bytes, int headEnd, int positiveEnd, int negativeEnd, long[] buckets, int positives)
    {
        _bytes = bytes;
        (_headEnd, _positiveEnd, _negativeEnd) = (headEnd, positiveEnd, negativeEnd);
        Buckets = buckets;
        Positives = positives;
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>The bytes that precede the sum.</summary>
    public ReadOnlySpan<byte> Head => _bytes.AsSpan(0, _headEnd);

    /// <summary>The spans of the positive buckets.</summary>
    public ReadOnlySpan<byte> PositiveSpans => _bytes.AsSpan(_headEnd, _positiveEnd - _headEnd);

    /// <summary>The spans of the negative buckets.</summary>
    public ReadOnlySpan<byte> NegativeSpans => _bytes.AsSpan(_positiveEnd, _negativeEnd - _positiveEnd);

    /// <summary>The custom bounds, if there are any.</summary>
    public ReadOnlySpan<byte> Bounds => _bytes.AsSpan(_negativeEnd);

    /// <summary>A number for each bucket, ascending: positive buckets first.</summary>
    public IReadOnlyList<long> Buckets { get; }

    /// <summary>The number of positive buckets.</summary>
    public int Positives { get; }

    /// <summary>Reads a layout. Returns false if the bytes are not exactly one layout, or if the buckets are not ascending or exceed the limit.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, int maxBuckets, [NotNullWhen(true)] out HistogramLayout? layout)
    {
        layout = null;
        int headEnd = HeadLengthOf(bytes);
        int position = headEnd;
        var buckets = new List<long>();
        if (headEnd == 0 || !TryReadSpans(bytes, ref position, 0, maxBuckets, buckets))
        {
            return false;
        }

        int positives = buckets.Count;
        int positiveEnd = position;
        if (!TryReadSpans(bytes, ref position, FirstNegative, maxBuckets, buckets) || !AreBounds(bytes[position..], bytes[0]))
        {
            return false;
        }

        layout = new HistogramLayout(bytes.ToArray(), headEnd, positiveEnd, position, [.. buckets], positives);
        return true;
    }

    /// <summary>Returns the length of an encoded integer histogram up to its sum; 0 if it is not an integer histogram.</summary>
    public static int HeadLengthOf(ReadOnlySpan<byte> encoded)
    {
        int position = 1;
        return !encoded.IsEmpty && (encoded[0] & (HistogramCodec.FloatFlag | HistogramCodec.UnknownFlags)) == 0
            && Varint.TryReadZigZag(encoded, ref position, out _)
            && encoded.Length - position >= sizeof(double)
                ? position + sizeof(double)
                : 0;
    }

    private static bool TryReadSpans(ReadOnlySpan<byte> bytes, ref int position, long first, int maxBuckets, List<long> buckets)
    {
        if (!Varint.TryReadCount(bytes, ref position, bytes.Length / 2, out int spans))
        {
            return false;
        }

        long next = first;
        for (int i = 0; i < spans; i++)
        {
            if (!Varint.TryReadZigZag(bytes, ref position, out long offset)
                || offset is < int.MinValue or > int.MaxValue
                || (i > 0 && offset < 0)
                || !Varint.TryReadCount(bytes, ref position, maxBuckets - buckets.Count, out int length))
            {
                return false;
            }

            next += offset;
            for (int end = buckets.Count + length; buckets.Count < end; next++)
            {
                buckets.Add(next);
            }
        }

        return true;
    }

    private static bool AreBounds(ReadOnlySpan<byte> bytes, byte flags)
    {
        int position = 0;
        return (flags & HistogramCodec.CustomBoundsFlag) == 0
            ? bytes.IsEmpty
            : Varint.TryReadCount(bytes, ref position, bytes.Length / sizeof(double), out int count) && bytes.Length - position == count * sizeof(double);
    }
}
