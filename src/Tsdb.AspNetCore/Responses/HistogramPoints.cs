using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Time;
using Tsdb.Query.Histograms;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Responses;

/// <summary>
/// Writes the points of a series that has native histograms: floats as <c>"values":[…]</c>, and the others as
/// <c>"histograms":[[1700000000,{"count":"3","sum":"4.5","buckets":[[0,"0.5","1","3"]]}]]</c>.
/// </summary>
internal static class HistogramPoints
{
    /// <summary>Writes the points of a matrix series: floats first, then histograms.</summary>
    public static void WriteAll(JsonText output, ResultSeries series)
    {
        bool isFirst = true;
        foreach (ResultPoint point in series)
        {
            if (point.Calculated is null)
            {
                output.Raw(isFirst ? ",\"values\":["u8 : ","u8);
                isFirst = false;
                WriteValue(output, point);
            }
        }

        output.Raw(isFirst ? ""u8 : "]"u8);
        isFirst = true;
        var buckets = new List<BucketSpan>();
        foreach (ResultPoint point in series)
        {
            if (point.Calculated is not null)
            {
                output.Raw(isFirst ? ",\"histograms\":["u8 : ","u8);
                isFirst = false;
                WriteValue(output, point, buckets);
            }
        }

        output.Raw(isFirst ? ""u8 : "]"u8);
    }

    /// <summary>Writes the single point of a vector series.</summary>
    public static void WriteOne(JsonText output, ResultSeries series)
    {
        foreach (ResultPoint point in series)
        {
            output.Raw(point.Calculated is null ? ",\"value\":"u8 : ",\"histogram\":"u8);
            WriteValue(output, point, []);
        }
    }

    private static void WriteValue(JsonText output, in ResultPoint point, List<BucketSpan>? buckets = null)
    {
        output.Raw("["u8);
        output.Timestamp(Timestamps.ToMilliseconds(point.TimestampNs));
        output.Raw(","u8);
        if (point.Calculated is { } histogram)
        {
            WriteHistogram(output, histogram, buckets!);
        }
        else
        {
            WriteNumber(output, point.Value);
        }

        output.Raw("]"u8);
    }

    /// <summary>Writes one histogram, with a list for its buckets that the caller reuses.</summary>
    public static void WriteHistogram(JsonText output, Histogram histogram, List<BucketSpan> buckets)
    {
        output.Raw("{\"count\":"u8);
        WriteNumber(output, histogram.Count);
        output.Raw(",\"sum\":"u8);
        WriteNumber(output, histogram.Sum);
        BucketSpan.List(histogram, buckets);
        for (int i = 0; i < buckets.Count; i++)
        {
            BucketSpan bucket = buckets[i];
            output.Raw(i == 0 ? ",\"buckets\":[["u8 : ",["u8);
            output.Integer(bucket.IncludesLower ? (bucket.IncludesUpper ? 3 : 1) : bucket.IncludesUpper ? 0 : 2); // which bounds are inclusive
            output.Raw(","u8);
            WriteNumber(output, bucket.Lower);
            output.Raw(","u8);
            WriteNumber(output, bucket.Upper);
            output.Raw(","u8);
            WriteNumber(output, bucket.Count);
            output.Raw("]"u8);
        }

        output.Raw(buckets.Count > 0 ? "]}"u8 : "}"u8);
    }

    private static void WriteNumber(JsonText output, double value)
    {
        Span<byte> buffer = output.GetSpan(PrometheusNumber.MaxLength + 2);
        buffer[0] = (byte)'"';
        PrometheusNumber.TryFormat(value, buffer[1..], out int length);
        buffer[length + 1] = (byte)'"';
        output.Advance(length + 2);
    }
}
