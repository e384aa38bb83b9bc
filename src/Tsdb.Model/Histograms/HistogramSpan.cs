namespace Tsdb.Model.Histograms;

/// <summary>Consecutive buckets of a histogram.</summary>
/// <param name="Offset">For the first span, the index of its first bucket; for later spans, the gap in buckets after the previous span.</param>
/// <param name="Length">The number of buckets; may be 0.</param>
public readonly record struct HistogramSpan(int Offset, uint Length);
