using System.Buffers.Binary;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Samples;

namespace Tsdb.Model.Histograms;

/// <summary>The lossless binary encoding of a native histogram, used for transport and storage. Thread-safe.</summary>
/// <remarks>
/// <code>
///  flags u8        bit 0: float counts; bits 1, 2: counter reset hint; bit 3: has custom bounds; others 0
///  schema zig-zag | zero threshold f64 | sum f64 | count | zero count
///  positive, then negative buckets: varint span count; per span a zig-zag offset and a varint length; then one count per bucket
///  custom bounds   only if bit 3 is set: varint bound count, then one f64 per bound
///
///  counts: f64 if float; otherwise varint, with bucket counts as zig-zag deltas from the previous bucket (initially 0), modulo 2^64
/// </code>
/// Authoritative: docs/formats/chunks.md#histogram. The number of counts is the sum of the span lengths and is not stored, so the two cannot disagree.
/// </remarks>
internal static class HistogramCodec
{
    /// <summary>The maximum encoded size of a histogram; about 100,000 buckets.</summary>
    public const int MaxLengthBytes = 1 << 20;

    internal const byte FloatFlag = 1;
    internal const int ResetHintShift = 1;
    internal const byte ResetHintMask = 3;
    internal const byte CustomBoundsFlag = 1 << 3;
    internal const byte UnknownFlags = 0xF0;

    private const int FixedMaxBytes = 1 + 5 + 8 + 8 + 10 + 10 + 5; // everything except the buckets and custom bounds
    private const int SpanMaxBytes = 10;
    private const int CountMaxBytes = 10;

    /// <summary>An upper bound on the bytes that <see cref="Write"/> needs for a histogram.</summary>
    /// <exception cref="ArgumentException">The counts do not match the spans, or the size could exceed <see cref="MaxLengthBytes"/>.</exception>
    public static int MaxLengthOf(NativeHistogram histogram)
    {
        ArgumentNullException.ThrowIfNull(histogram);
        (int positive, int negative) = histogram switch
        {
            IntegerHistogram integers => (integers.PositiveCounts.Length, integers.NegativeCounts.Length),
            FloatHistogram floats => (floats.PositiveCounts.Length, floats.NegativeCounts.Length),
            _ => throw new UnreachableException(),
        };
        long length = FixedMaxBytes
            + MaxLengthOf(histogram.PositiveSpans.Span, positive)
            + MaxLengthOf(histogram.NegativeSpans.Span, negative)
            + (sizeof(double) * (long)histogram.CustomBounds.Length);
        return length <= MaxLengthBytes
            ? (int)length
            : throw new ArgumentException($"Too many buckets: the histogram may need {length} bytes; the limit is {MaxLengthBytes}.", nameof(histogram));
    }

    /// <summary>Writes a histogram and returns its length.</summary>
    /// <param name="histogram">The histogram. Its counts must match its spans.</param>
    /// <param name="destination">At least <see cref="MaxLengthOf(NativeHistogram)"/> bytes.</param>
    /// <exception cref="ArgumentException">The destination is too short.</exception>
    public static int Write(NativeHistogram histogram, Span<byte> destination)
    {
        if (destination.Length < MaxLengthOf(histogram))
        {
            throw new ArgumentException($"The destination ({destination.Length} bytes) may be too short for the histogram.", nameof(destination));
        }

        return new HistogramWriter(destination).Write(histogram);
    }

    /// <summary>Encodes a histogram into a new array.</summary>
    /// <exception cref="ArgumentException">The counts do not match the spans, or the histogram is too large.</exception>
    public static byte[] Encode(NativeHistogram histogram)
    {
        byte[] bytes = new byte[MaxLengthOf(histogram)];
        return bytes[..Write(histogram, bytes)];
    }

    /// <summary>
    /// Decodes a histogram; returns false unless the bytes are exactly one histogram. Safe on untrusted input: allocation is proportional to the input length.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> encoded, [NotNullWhen(true)] out NativeHistogram? histogram)
    {
        histogram = null;
        return encoded.Length <= MaxLengthBytes && new HistogramReader(encoded).TryRead(out histogram);
    }

    /// <summary>Returns true if an encoded histogram is a staleness marker, without decoding it.</summary>
    public static bool IsStalenessMarker(ReadOnlySpan<byte> encoded)
    {
        int schemaEnd = 1;
        while (schemaEnd < encoded.Length && encoded[schemaEnd] >= 0x80)
        {
            schemaEnd++;
        }

        int sumAt = schemaEnd + 1 + sizeof(double); // after the zero threshold
        return encoded.Length >= sumAt + sizeof(double) && StalenessMarker.Is(BinaryPrimitives.ReadDoubleLittleEndian(encoded[sumAt..]));
    }

    private static long MaxLengthOf(ReadOnlySpan<HistogramSpan> spans, int counts)
    {
        long buckets = 0;
        foreach (HistogramSpan span in spans)
        {
            buckets += span.Length;
        }

        return buckets == counts
            ? CountMaxBytes + (SpanMaxBytes * (long)spans.Length) + (CountMaxBytes * buckets)
            : throw new ArgumentException($"The histogram spans cover {buckets} buckets, but {counts} counts were given.");
    }
}
