namespace Tsdb.Query.Evaluation;

/// <summary>Thresholds for parallel evaluation. A point is a sample to read or a step to compute: a few nanoseconds of work.</summary>
/// <param name="MinPoints">A query with fewer points runs on one thread, because waking another costs more than it saves.</param>
/// <param name="PointsPerBatch">The number of points per batch.</param>
internal readonly record struct ParallelThresholds(long MinPoints, int PointsPerBatch)
{
    /// <summary>Parallelizes queries of about 1 ms or more, in batches of under 100 us.</summary>
    public static ParallelThresholds Default => new(300_000, 16_384);
}
