using System.Text.Json.Serialization;
using Tsdb.Model.Histograms;
using Tsdb.Model.Time;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Results;

/// <summary>One value of a result series.</summary>
/// <param name="Step">The step index, for <see cref="QueryResult.StepTimeMs"/>; -1 for raw samples.</param>
/// <param name="TimestampNs">Its time, nanoseconds since the Unix epoch.</param>
/// <param name="Value">The float value; NaN for a histogram.</param>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
public readonly record struct ResultPoint(int Step, long TimestampNs, double Value)
{
    /// <summary>Its time, rounded down to 100 ns.</summary>
    public DateTimeOffset Timestamp => Timestamps.ToDateTimeOffset(TimestampNs);

    /// <summary>The native histogram value, without empty buckets; null for a float. Allocates on each access.</summary>
    public FloatHistogram? Histogram => Calculated is null ? null : HistogramEncoder.Convert(Calculated);

    /// <summary>The histogram in its internal form.</summary>
    internal Histogram? Calculated { get; init; }

    /// <inheritdoc cref="TsdbPoint.ToString"/>
    public override string ToString() => Copy().ToString();

    internal TsdbPoint Copy()
    {
        if (Calculated is not { } histogram)
        {
            return new TsdbPoint(Timestamp, Value);
        }

        var spans = new List<BucketSpan>();
        BucketSpan.List(histogram, spans);
        TsdbBucket[] buckets = [.. spans.Select(span => new TsdbBucket(span.Lower, span.Upper, span.Count, span.IncludesLower, span.IncludesUpper))];
        return new TsdbPoint(Timestamp, Value, new TsdbHistogram(histogram.Count, histogram.Sum, buckets));
    }
}
