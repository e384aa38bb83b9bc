namespace Tsdb.Storage;

/// <summary>Cardinality statistics of the head series.</summary>
/// <param name="SeriesCount">Series in memory.</param>
/// <param name="LabelPairCount">Distinct <c>name=value</c> pairs.</param>
/// <param name="MinTimeNs">The earliest timestamp in memory; <see cref="long.MaxValue"/> when there are no samples.</param>
/// <param name="MaxTimeNs">The latest timestamp in memory; <see cref="long.MinValue"/> when there are no samples.</param>
/// <param name="SeriesByMetricName">The metric names with the most series.</param>
/// <param name="ValuesByLabelName">The labels with the most values.</param>
/// <param name="BytesByLabelName">The labels with the largest total value length, summed over all series.</param>
/// <param name="SeriesByLabelPair">The pairs, <c>name=value</c>, with the most series.</param>
internal sealed record SeriesCardinality(
    long SeriesCount,
    long LabelPairCount,
    long MinTimeNs,
    long MaxTimeNs,
    IReadOnlyList<NamedCount> SeriesByMetricName,
    IReadOnlyList<NamedCount> ValuesByLabelName,
    IReadOnlyList<NamedCount> BytesByLabelName,
    IReadOnlyList<NamedCount> SeriesByLabelPair)
{
    /// <summary>Chunks of samples in memory.</summary>
    public long ChunkCount { get; init; }
}
