using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Reads a histogram from a WAL record. Stateless.</summary>
/// <remarks>
/// Reset hint (byte), schema (varint), zero threshold, zero count, count, sum, the length-prefixed positive and negative spans, then the bucket counts, and
/// custom bounds for schema -53. Integer counts are uvarints; integer bucket counts are varint deltas from the previous bucket.
/// </remarks>
internal static class LoggedHistogram
{
    /// <summary>The maximum bucket count per side that is guaranteed to fit in <see cref="HistogramCodec.MaxLengthBytes"/>.</summary>
    public const int MaxBuckets = 25_000;

    /// <summary>Reads a histogram. The result is invalid if the reader has failed.</summary>
    public static NativeHistogram Read(ref FieldReader reader, bool isFloat)
    {
        var hint = (CounterResetHint)(reader.Byte() & 3);
        int schema = unchecked((int)reader.Varint());
        double zeroThreshold = reader.Double();
        (ulong ZeroCount, ulong Count) integers = isFloat ? default : (reader.Uvarint(), reader.Uvarint());
        (double ZeroCount, double Count) floats = isFloat ? (reader.Double(), reader.Double()) : default;
        double sum = reader.Double();
        HistogramSpan[] positiveSpans = ReadSpans(ref reader);
        HistogramSpan[] negativeSpans = ReadSpans(ref reader);
        NativeHistogram histogram = isFloat
            ? new FloatHistogram
            {
                Schema = schema,
                ResetHint = hint,
                ZeroThreshold = zeroThreshold,
                Sum = sum,
                Count = floats.Count,
                ZeroCount = floats.ZeroCount,
                PositiveSpans = positiveSpans,
                NegativeSpans = negativeSpans,
                PositiveCounts = ReadDoubles(ref reader),
                NegativeCounts = ReadDoubles(ref reader),
                CustomBounds = ReadBounds(ref reader, schema),
            }
            : new IntegerHistogram
            {
                Schema = schema,
                ResetHint = hint,
                ZeroThreshold = zeroThreshold,
                Sum = sum,
                Count = integers.Count,
                ZeroCount = integers.ZeroCount,
                PositiveSpans = positiveSpans,
                NegativeSpans = negativeSpans,
                PositiveCounts = ReadCounts(ref reader),
                NegativeCounts = ReadCounts(ref reader),
                CustomBounds = ReadBounds(ref reader, schema),
            };
        return histogram.IsStalenessMarker ? StalenessMarkerOf(isFloat) : histogram;
    }

    /// <summary>Returns a bare staleness marker. Prometheus chunks drop a marker's other fields, although its WAL keeps them.</summary>
    public static NativeHistogram StalenessMarkerOf(bool isFloat) => isFloat
        ? new FloatHistogram { Schema = 0, Sum = StalenessMarker.Value, Count = 0 }
        : new IntegerHistogram { Schema = 0, Sum = StalenessMarker.Value, Count = 0 };

    /// <summary>Returns true if a histogram's counts match its spans and fit the storage limit.</summary>
    public static bool IsValid(NativeHistogram histogram)
    {
        (int positives, int negatives) = histogram is IntegerHistogram integers
            ? (integers.PositiveCounts.Length, integers.NegativeCounts.Length)
            : (((FloatHistogram)histogram).PositiveCounts.Length, ((FloatHistogram)histogram).NegativeCounts.Length);
        return BucketsOf(histogram.PositiveSpans.Span) == positives
            && BucketsOf(histogram.NegativeSpans.Span) == negatives
            && positives <= MaxBuckets
            && negatives <= MaxBuckets;
    }

    private static long BucketsOf(ReadOnlySpan<HistogramSpan> spans)
    {
        long buckets = 0;
        foreach (HistogramSpan span in spans)
        {
            buckets += span.Length;
        }

        return buckets;
    }

    private static HistogramSpan[] ReadSpans(ref FieldReader reader)
    {
        var spans = new HistogramSpan[reader.Count(2)];
        for (int i = 0; i < spans.Length; i++)
        {
            spans[i] = new HistogramSpan(unchecked((int)reader.Varint()), unchecked((uint)reader.Uvarint()));
        }

        return spans;
    }

    private static ulong[] ReadCounts(ref FieldReader reader)
    {
        ulong[] counts = new ulong[reader.Count(1)];
        ulong before = 0;
        for (int i = 0; i < counts.Length; i++)
        {
            before = unchecked(before + (ulong)reader.Varint());
            counts[i] = before;
        }

        return counts;
    }

    private static double[] ReadDoubles(ref FieldReader reader)
    {
        double[] values = new double[reader.Count(sizeof(double))];
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = reader.Double();
        }

        return values;
    }

    private static double[] ReadBounds(ref FieldReader reader, int schema) =>
        schema == NativeHistogram.CustomBucketsSchema ? ReadDoubles(ref reader) : [];
}
