using Tsdb.Model.Histograms;

namespace Tsdb.Ingest.Protobuf;

/// <summary>Writes the Histogram message; see <see cref="RemoteWrite.HistogramMessage"/> for its fields. Stateless.</summary>
internal static class HistogramFields
{
    /// <summary>Writes the fields of a histogram.</summary>
    /// <param name="message">The destination.</param>
    /// <param name="histogram">The histogram.</param>
    /// <param name="timestampMs">Its time in milliseconds since the Unix epoch.</param>
    /// <param name="scratch">For nested messages; overwritten.</param>
    public static void Write(ProtobufWriter message, NativeHistogram histogram, long timestampMs, ProtobufWriter scratch)
    {
        if (histogram is IntegerHistogram integers)
        {
            message.Integer(1, integers.Count);
            message.Integer(6, integers.ZeroCount);
            WriteDeltas(message, 9, integers.NegativeCounts.Span, scratch);
            WriteDeltas(message, 12, integers.PositiveCounts.Span, scratch);
        }
        else
        {
            FloatHistogram floats = histogram.ToFloat();
            message.Double(2, floats.Count);
            message.Double(7, floats.ZeroCount);
            WriteDoubles(message, 10, floats.NegativeCounts.Span, scratch);
            WriteDoubles(message, 13, floats.PositiveCounts.Span, scratch);
        }

        message.Double(3, histogram.Sum);
        message.Signed(4, histogram.Schema);
        message.Double(5, histogram.ZeroThreshold);
        WriteSpans(message, 8, histogram.NegativeSpans.Span, scratch);
        WriteSpans(message, 11, histogram.PositiveSpans.Span, scratch);
        message.Integer(14, (ulong)histogram.ResetHint);
        message.Integer(15, (ulong)timestampMs);
        WriteDoubles(message, 16, histogram.CustomBounds.Span, scratch);
    }

    /// <summary>Adds one BucketSpan message per span.</summary>
    public static void WriteSpans(ProtobufWriter message, uint field, ReadOnlySpan<HistogramSpan> spans, ProtobufWriter scratch)
    {
        foreach (HistogramSpan span in spans)
        {
            scratch.Clear();
            scratch.Signed(1, span.Offset);
            scratch.Integer(2, span.Length);
            message.Bytes(field, scratch.Written);
        }
    }

    private static void WriteDeltas(ProtobufWriter message, uint field, ReadOnlySpan<ulong> counts, ProtobufWriter scratch)
    {
        if (counts.IsEmpty)
        {
            return;
        }

        scratch.Clear();
        ulong before = 0;
        foreach (ulong count in counts)
        {
            scratch.RawSigned(unchecked((long)(count - before)));
            before = count;
        }

        message.Bytes(field, scratch.Written);
    }

    private static void WriteDoubles(ProtobufWriter message, uint field, ReadOnlySpan<double> values, ProtobufWriter scratch)
    {
        if (values.IsEmpty)
        {
            return;
        }

        scratch.Clear();
        foreach (double value in values)
        {
            scratch.RawDouble(value);
        }

        message.Bytes(field, scratch.Written);
    }
}
