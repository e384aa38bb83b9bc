using System.Numerics;
using Tsdb.Model.Histograms;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>
/// Encodes one histogram as a Prometheus HISTOGRAM or FLOAT_HISTOGRAM chunk. Multi-sample chunks are smaller but need a common bucket layout; one chunk per
/// histogram is correct for any sequence. Stateless.
/// </summary>
/// <remarks>
/// <code>
///  sample count       u16 BE, here 1
///  counter reset      2 bits (00 unknown, 10 reset, 01 none, 11 gauge), 6 zero bits
///  layout             zero threshold: byte 0 for zero, else byte 255 and 64 raw bits; varbit schema; positive, then negative spans: varbit-u
///                     count, each varbit-u length, varbit offset; for schema -53: varbit-u count of bounds, each a 0 bit and 64 raw bits
///  sample, integers   varbit milliseconds, varbit-u count, varbit-u zero count, 64 bits sum, varbit difference of each bucket
///  sample, doubles    varbit milliseconds, 64 bits each: count, zero count, sum, each bucket
///
///  varbit: 0 is 0; else 10, 110, 1110, 11110, 111110, 1111110, 11111110, 11111111 and 3, 6, 9, 12, 18, 25, 56, 64 bits
/// </code>
/// </remarks>
internal static class HistogramChunk
{
    private static readonly int[] VarbitSizes = [3, 6, 9, 12, 18, 25, 56, 64];

    /// <summary>Encodes a histogram.</summary>
    /// <returns>The chunk; valid until the writer is used again.</returns>
    public static ReadOnlySpan<byte> Encode(NativeHistogram histogram, long timestampMs, HighBitWriter bits)
    {
        bits.Clear();
        bits.Bits(1, 16);
        bits.Byte(histogram.ResetHint switch
        {
            CounterResetHint.Reset => 0b1000_0000,
            CounterResetHint.NotReset => 0b0100_0000,
            CounterResetHint.Gauge => 0b1100_0000,
            _ => 0,
        });
        WriteLayout(bits, histogram);
        WriteVarbit(bits, timestampMs);
        if (histogram is IntegerHistogram integers)
        {
            WriteVarbit(bits, integers.Count);
            WriteVarbit(bits, integers.ZeroCount);
            bits.Double(integers.Sum);
            WriteDeltas(bits, integers.PositiveCounts.Span);
            WriteDeltas(bits, integers.NegativeCounts.Span);
        }
        else
        {
            FloatHistogram floats = histogram.ToFloat();
            bits.Double(floats.Count);
            bits.Double(floats.ZeroCount);
            bits.Double(floats.Sum);
            WriteDoubles(bits, floats.PositiveCounts.Span);
            WriteDoubles(bits, floats.NegativeCounts.Span);
        }

        return bits.Finish();
    }

    private static void WriteLayout(HighBitWriter bits, NativeHistogram histogram)
    {
        if (BitConverter.DoubleToUInt64Bits(histogram.ZeroThreshold) == 0)
        {
            bits.Byte(0);
        }
        else
        {
            bits.Byte(255);
            bits.Double(histogram.ZeroThreshold);
        }

        WriteVarbit(bits, histogram.Schema);
        WriteSpans(bits, histogram.PositiveSpans.Span);
        WriteSpans(bits, histogram.NegativeSpans.Span);
        if (histogram.Schema == NativeHistogram.CustomBucketsSchema)
        {
            WriteVarbit(bits, (ulong)histogram.CustomBounds.Length);
            foreach (double bound in histogram.CustomBounds.Span)
            {
                bits.Bits(0, 1);
                bits.Double(bound);
            }
        }
    }

    private static void WriteSpans(HighBitWriter bits, ReadOnlySpan<HistogramSpan> spans)
    {
        WriteVarbit(bits, (ulong)spans.Length);
        foreach (HistogramSpan span in spans)
        {
            WriteVarbit(bits, (ulong)span.Length);
            WriteVarbit(bits, (long)span.Offset);
        }
    }

    private static void WriteDeltas(HighBitWriter bits, ReadOnlySpan<ulong> counts)
    {
        ulong before = 0;
        foreach (ulong count in counts)
        {
            WriteVarbit(bits, unchecked((long)(count - before)));
            before = count;
        }
    }

    private static void WriteDoubles(HighBitWriter bits, ReadOnlySpan<double> values)
    {
        foreach (double value in values)
        {
            bits.Double(value);
        }
    }

    // As for the deltas of an XOR chunk, the range is one above two's complement.
    private static void WriteVarbit(HighBitWriter bits, long value) =>
        WriteVarbit(bits, (ulong)value, value == 0 ? 0 : 65 - BitOperations.LeadingZeroCount((ulong)(value > 0 ? value - 1 : -value)));

    private static void WriteVarbit(HighBitWriter bits, ulong value) => WriteVarbit(bits, value, 64 - BitOperations.LeadingZeroCount(value));

    private static void WriteVarbit(HighBitWriter bits, ulong value, int needed)
    {
        if (value == 0)
        {
            bits.Bits(0, 1);
            return;
        }

        int size = 0;
        while (VarbitSizes[size] < Math.Min(needed, 64))
        {
            size++;
        }

        // The prefix is (size + 1) ones, followed by a zero except for the last size.
        bool isLast = size == VarbitSizes.Length - 1;
        bits.Bits(isLast ? 0xFF : (1UL << (size + 2)) - 2, isLast ? 8 : size + 2);
        bits.Bits(value, VarbitSizes[size]);
    }
}
