namespace Tsdb.Ingest.Writing;

/// <summary>
/// What a protocol that names series by their labels allows, taken from its options. Errors name the limits as they are called here, as the options do.
/// Immutable.
/// </summary>
/// <param name="MaxLabels">Most labels of a series, the metric name included.</param>
/// <param name="MaxLabelNameBytes">Longest label name in bytes.</param>
/// <param name="MaxLabelValueBytes">Longest label value in bytes, the metric name too.</param>
/// <param name="SamplesPerAppend">Samples gathered before they are handed to the engine.</param>
/// <param name="MaxReportedErrors">Refused series that are described; the others are only counted.</param>
internal sealed record SeriesLimits(int MaxLabels, int MaxLabelNameBytes, int MaxLabelValueBytes, int SamplesPerAppend, int MaxReportedErrors)
{
    /// <summary>Spans, buckets and custom bounds that one histogram may have in all: at ten bytes each it fits one stored value.</summary>
    public const int MaxHistogramBuckets = 100_000;
}
