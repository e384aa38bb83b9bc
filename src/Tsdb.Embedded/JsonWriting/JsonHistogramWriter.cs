using System.Buffers.Text;
using Tsdb.Import.JsonLines;
using Tsdb.Model.Histograms;

namespace Tsdb.Embedded.JsonWriting;

/// <summary>Writes a native histogram as the JSON object that <see cref="JsonHistogram"/> reads, without the members that have their default.</summary>
internal static class JsonHistogramWriter
{
    private const int MaxCountBytes = 20;

    private static readonly JsonValues Doubles = new(IsLossless: true, WritesStaleAsText: true);

    /// <summary>Writes a histogram.</summary>
    public static void Write(JsonText output, NativeHistogram histogram)
    {
        output.Raw("{\"schema\":"u8);
        output.Integer(histogram.Schema);
        output.Raw(",\"sum\":"u8);
        Doubles.Write(output, histogram.Sum);
        if (histogram.ResetHint != CounterResetHint.Unknown)
        {
            output.Raw(",\"resetHint\":"u8);
            output.Text(JsonHistogram.ResetHints[(int)histogram.ResetHint]);
        }

        WriteUnlessZero(output, ",\"zeroThreshold\":"u8, histogram.ZeroThreshold);
        WriteArray(output, ",\"customBounds\":"u8, histogram.CustomBounds.Span, Doubles.Write);
        WriteArray(output, ",\"positiveSpans\":"u8, histogram.PositiveSpans.Span, WriteSpan);
        WriteArray(output, ",\"negativeSpans\":"u8, histogram.NegativeSpans.Span, WriteSpan);
        if (histogram is IntegerHistogram integers)
        {
            WriteCounts(output, integers);
        }
        else
        {
            WriteCounts(output, (FloatHistogram)histogram);
        }

        output.Raw("}"u8);
    }

    private static void WriteCounts(JsonText output, IntegerHistogram histogram)
    {
        output.Raw(",\"count\":"u8);
        WriteCount(output, histogram.Count);
        if (histogram.ZeroCount != 0)
        {
            output.Raw(",\"zeroCount\":"u8);
            WriteCount(output, histogram.ZeroCount);
        }

        WriteArray(output, ",\"positiveCounts\":"u8, histogram.PositiveCounts.Span, WriteCount);
        WriteArray(output, ",\"negativeCounts\":"u8, histogram.NegativeCounts.Span, WriteCount);
    }

    private static void WriteCounts(JsonText output, FloatHistogram histogram)
    {
        output.Raw(",\"float\":true,\"count\":"u8);
        Doubles.Write(output, histogram.Count);
        WriteUnlessZero(output, ",\"zeroCount\":"u8, histogram.ZeroCount);
        WriteArray(output, ",\"positiveCounts\":"u8, histogram.PositiveCounts.Span, Doubles.Write);
        WriteArray(output, ",\"negativeCounts\":"u8, histogram.NegativeCounts.Span, Doubles.Write);
    }

    private static void WriteUnlessZero(JsonText output, ReadOnlySpan<byte> member, double value)
    {
        if (BitConverter.DoubleToUInt64Bits(value) != 0) // -0 is written
        {
            output.Raw(member);
            Doubles.Write(output, value);
        }
    }

    private static void WriteArray<T>(JsonText output, ReadOnlySpan<byte> member, ReadOnlySpan<T> elements, Action<JsonText, T> write)
    {
        if (elements.IsEmpty)
        {
            return;
        }

        output.Raw(member);
        for (int i = 0; i < elements.Length; i++)
        {
            output.Raw(i == 0 ? "["u8 : ","u8);
            write(output, elements[i]);
        }

        output.Raw("]"u8);
    }

    private static void WriteSpan(JsonText output, HistogramSpan span)
    {
        output.Raw("["u8);
        output.Integer(span.Offset);
        output.Raw(","u8);
        output.Integer(span.Length);
        output.Raw("]"u8);
    }

    private static void WriteCount(JsonText output, ulong count)
    {
        Utf8Formatter.TryFormat(count, output.GetSpan(MaxCountBytes), out int length);
        output.Advance(length);
    }
}
