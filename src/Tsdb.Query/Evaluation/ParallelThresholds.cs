namespace Tsdb.Query.Evaluation;

/// <summary>When several threads are worth their while. A point is a sample to read or a step to compute, a few nanoseconds of work.</summary>
/// <param name="FewestPoints">A query with fewer points is evaluated by one thread: waking another costs more than it saves.</param>
/// <param name="PointsPerBatch">How many points are evaluated at a time.</param>
internal readonly record struct ParallelThresholds(long FewestPoints, int PointsPerBatch)
{
    /// <summary>Queries of about a millisecond and more are shared out, in pieces of less than 100 us.</summary>
    public static ParallelThresholds Default => new(300_000, 16_384);
}
