namespace Tsdb.Query.Evaluation;

/// <summary>Thresholds for parallel evaluation. A point is a sample to read or a step to compute: a few nanoseconds of work.</summary>
/// <param name="MinPoints">The points per helper thread. For fewer, waking a thread costs more than it saves.</param>
/// <param name="PointsPerBatch">The number of points per batch.</param>
internal readonly record struct ParallelThresholds(long MinPoints, int PointsPerBatch)
{
    /// <summary>Parallelizes selectors of about 200 series or 0.3 ms, in batches of under 100 us.</summary>
    public static ParallelThresholds Default => new(300_000, 16_384);

    /// <summary>The thresholds in a shard group. Below about 1 ms the call takes longer than the evaluation, and a helper only competes with it.</summary>
    public ParallelThresholds ForPart() => this with { MinPoints = 4 * MinPoints };
}
