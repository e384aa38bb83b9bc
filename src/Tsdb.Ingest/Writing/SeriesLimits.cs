namespace Tsdb.Ingest.Writing;

/// <summary>
/// The limits of a label-based protocol, copied from its options. Error messages use these property names, which match the options. Immutable.
/// </summary>
/// <param name="MaxLabels">The maximum number of labels per series, including the metric name.</param>
/// <param name="MaxLabelNameBytes">The maximum label name length in bytes.</param>
/// <param name="MaxLabelValueBytes">The maximum length of a label value or metric name in bytes.</param>
/// <param name="SamplesPerAppend">The number of samples buffered per append.</param>
/// <param name="MaxReportedErrors">The maximum number of rejected series described; the rest are only counted.</param>
internal sealed record SeriesLimits(int MaxLabels, int MaxLabelNameBytes, int MaxLabelValueBytes, int SamplesPerAppend, int MaxReportedErrors)
{
    /// <summary>The maximum total of spans, buckets and custom bounds per histogram. At 10 bytes each, the histogram fits in one stored value.</summary>
    public const int MaxHistogramBuckets = 100_000;
}
