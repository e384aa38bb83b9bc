using System.Diagnostics;

namespace Tsdb.Ingest.Writing;

/// <summary>The client-facing message for each <see cref="SeriesFault"/>.</summary>
internal static class SeriesFaultText
{
    /// <summary>Formats the reason. Limit errors include the limit and the name of its setting.</summary>
    public static string Reason(SeriesFault fault, SeriesLimits limits) => fault switch
    {
        SeriesFault.MissingMetricName => "the __name__ label is missing or empty",
        SeriesFault.EmptyLabelName => "a label name is empty",
        SeriesFault.DuplicateLabel => "duplicate label name",
        SeriesFault.InvalidUtf8 => "a label is not valid UTF-8",
        SeriesFault.TooManyLabels => $"the series has more labels than the limit of {limits.MaxLabels} (setting {nameof(limits.MaxLabels)})",
        SeriesFault.LabelNameTooLong =>
            $"a label name is longer than the limit of {limits.MaxLabelNameBytes} bytes (setting {nameof(limits.MaxLabelNameBytes)})",
        SeriesFault.LabelValueTooLong =>
            $"a label value is longer than the limit of {limits.MaxLabelValueBytes} bytes (setting {nameof(limits.MaxLabelValueBytes)})",
        SeriesFault.OddReferences => "labels_refs contains a name without a value",
        SeriesFault.UnknownSymbol => "labels_refs contains an index outside the symbol table",
        SeriesFault.NoSamples => "the series has no samples or histograms",
        SeriesFault.UnknownHistogramSchema => "the histogram schema must be from -4 to 52, or -53 for custom buckets",
        SeriesFault.BadHistogramBounds =>
            "custom bounds require schema -53; they must be increasing, end with a finite bound and " +
            "cover all buckets, and the histogram must have no zero bucket or negative buckets",
        SeriesFault.BadHistogramSpans => "the histogram spans overlap or do not match the number of bucket counts",
        SeriesFault.BadHistogramCount => "a histogram bucket count is negative, or the buckets do not add up to the total count",
        SeriesFault.HistogramTooLarge => "a histogram has more than 100,000 spans, buckets and bounds",
        SeriesFault.TimestampOutOfRange => $"the timestamp, in milliseconds, must be from {SampleSink.EarliestMs} to {SampleSink.LatestMs}",
        SeriesFault.BeyondRetention => "the sample is older than the retention period",
        SeriesFault.EmptyMetricName => "the metric name is empty after normalization because it has no letters or digits",
        SeriesFault.UnknownTemporality => "aggregation_temporality must be cumulative or delta",
        SeriesFault.ScaleOutOfRange => "the scale of an exponential histogram must be from -4 to 32",
        SeriesFault.TooManyQuantiles => $"the summary has more quantiles than the limit of {OtlpLimits.MaxQuantiles}",
        SeriesFault.AttributesTooLarge =>
            $"the resource, scope or data point exceeds the limit of {OtlpLimits.MaxAttributes} attributes or {OtlpLimits.MaxAttributeBytes} bytes of " +
            "attributes, or the metric name and unit exceed that size",
        SeriesFault.TooManyLabelBytes =>
            $"the series labels exceed the limit of {OtlpLimits.MaxLabelExpansion} times the request size (at least {OtlpLimits.MinLabelBytes} bytes): " +
            "send smaller requests or promote fewer attributes",
        SeriesFault.SenderCollision =>
            "different resources or scopes map to this series, because relabeling drops the label otel_stream that tells them apart: keep that label",
        SeriesFault.ReplicaCollision =>
            "two senders with equal resources and different start times write to this series: give each its own service.instance.id",
        SeriesFault.NameCollision =>
            "metrics that differ in name, unit, type, temporality or attributes map to this series: rename one, or keep names unescaped (setting " +
            "Otlp:TranslationStrategy); the resource overrides the attributes job and instance (setting Otlp:KeepCollidingAttributes)",
        SeriesFault.MissingTime => "the data point has no time_unix_nano",
        SeriesFault.InvalidDelta => "a delta must be finite, and must not be negative for a monotonic sum",
        SeriesFault.AmbiguousDelta =>
            "the series already has a cumulative value at this delta's end time, which may or may not include the delta: give each sender its " +
            "own series (service.instance.id, or setting Otlp:PromoteResourceAttributes)",
        SeriesFault.IncompatibleDelta =>
            "another stream has written a histogram with the same end time to this series, and the two have different bounds or too many buckets to merge",
        SeriesFault.DeltaTooLate =>
            $"the delta arrived too late: the cumulative values after it exceed the limit of {OtlpLimits.MaxValuesAfterDelta} samples or buckets",
        SeriesFault.TooManyTotals =>
            $"accumulating the request's deltas exceeds the limit of {OtlpLimits.MaxTotalValues} samples or buckets: send smaller requests",
        _ => throw new UnreachableException(),
    };
}
