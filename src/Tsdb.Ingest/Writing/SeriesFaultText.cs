using System.Diagnostics;

namespace Tsdb.Ingest.Writing;

/// <summary>The client-facing message for each <see cref="SeriesFault"/>.</summary>
internal static class SeriesFaultText
{
    /// <summary>Formats the reason. Limit errors include the limit and the name of its setting.</summary>
    public static string Reason(SeriesFault fault, SeriesLimits limits) => fault switch
    {
        SeriesFault.MissingMetricName => "the series has no label __name__, or an empty one",
        SeriesFault.EmptyLabelName => "a label name is empty",
        SeriesFault.DuplicateLabel => "a label name occurs twice",
        SeriesFault.InvalidUtf8 => "a label is not valid UTF-8",
        SeriesFault.TooManyLabels => $"the series has more labels than the limit of {limits.MaxLabels} (setting {nameof(limits.MaxLabels)})",
        SeriesFault.LabelNameTooLong =>
            $"a label name is longer than the limit of {limits.MaxLabelNameBytes} bytes (setting {nameof(limits.MaxLabelNameBytes)})",
        SeriesFault.LabelValueTooLong =>
            $"a label value is longer than the limit of {limits.MaxLabelValueBytes} bytes (setting {nameof(limits.MaxLabelValueBytes)})",
        SeriesFault.OddReferences => "labels_refs holds a name without a value",
        SeriesFault.UnknownSymbol => "labels_refs points beyond the symbol table",
        SeriesFault.NoSamples => "the series holds neither a sample nor a histogram",
        SeriesFault.UnknownHistogramSchema => "the schema of a histogram must be from -4 to 52, or -53 for buckets with bounds of their own",
        SeriesFault.BadHistogramBounds =>
            "only a histogram of schema -53 has bounds of its own; they must ascend to a finite one and " +
            "be enough for its buckets, none of which is a zero or negative one",
        SeriesFault.BadHistogramSpans => "the spans of a histogram overlap, or have another number of buckets than there are counts",
        SeriesFault.BadHistogramCount => "a bucket of a histogram counts less than nothing, or its buckets do not add up to its count",
        SeriesFault.HistogramTooLarge => "a histogram has more than 100,000 spans, buckets and bounds",
        SeriesFault.TimestampOutOfRange => $"the timestamp, in milliseconds, must be from {SampleSink.EarliestMs} to {SampleSink.LatestMs}",
        SeriesFault.BeyondRetention => "the sample is older than the retention period",
        SeriesFault.EmptyMetricName => "nothing is left of the metric's name, as it has neither letters nor digits",
        SeriesFault.UnknownTemporality => "the metric says neither that its values are cumulative nor that they are delta (aggregation_temporality)",
        SeriesFault.ScaleOutOfRange => "the scale of an exponential histogram must be from -4 to 32",
        SeriesFault.TooManyQuantiles => $"the summary has more quantiles than the limit of {OtlpLimits.MaxQuantiles}",
        SeriesFault.AttributesTooLarge =>
            $"the resource, scope or data point exceeds the limit of {OtlpLimits.MaxAttributes} attributes or {OtlpLimits.MaxAttributeBytes} bytes of " +
            "attributes, or the metric's name and unit are longer than that",
        SeriesFault.TooManyLabelBytes =>
            $"the labels of the request's series exceed the limit of {OtlpLimits.MaxLabelExpansion} times its size, and {OtlpLimits.MinLabelBytes} bytes: " +
            "send smaller requests or promote fewer attributes",
        SeriesFault.ResourceCollision =>
            "different resources map to this series: give each its own service.instance.id, or make an attribute that differs, such as host.name, " +
            "a label (setting Otlp:PromoteResourceAttributes, --otlp-promote-resource-attributes host.name)",
        SeriesFault.ScopeCollision =>
            "different instrumentation scopes map to this series: make the scope a label (setting Otlp:PromoteScopeMetadata, --otlp-promote-scope-metadata)",
        SeriesFault.NameCollision =>
            "metrics that differ in name, unit, type, temporality or attributes map to this series: rename one, or keep names unescaped (setting " +
            "Otlp:TranslationStrategy); the resource overrides the attributes job and instance",
        SeriesFault.MissingTime => "the point has no time_unix_nano",
        SeriesFault.InvalidDelta => "a delta must be finite, and that of a monotonic sum must not be negative",
        SeriesFault.AmbiguousDelta =>
            "the series already has a total at the end of this delta, and the server no longer knows whether it includes the delta: give each sender its " +
            "own series (service.instance.id, or setting Otlp:PromoteResourceAttributes)",
        SeriesFault.IncompatibleDelta =>
            "another stream has written a histogram with the same end to this series, and the two have different bounds or too many buckets to be added",
        SeriesFault.DeltaTooLate =>
            $"the delta is too late: the totals after it hold more than the limit of {OtlpLimits.MaxValuesAfterDelta} samples or buckets",
        SeriesFault.TooManyTotals =>
            $"adding up the request's deltas exceeds the limit of {OtlpLimits.MaxTotalValues} samples or buckets: send smaller requests",
        _ => throw new UnreachableException(),
    };
}
