namespace Tsdb.Model.Reading;

/// <summary>What a block's index knows about the values of a whole chunk, none of which is NaN.</summary>
/// <param name="First">The first value.</param>
/// <param name="Last">The last value.</param>
/// <param name="HasDecrease">True if a value is lower than its predecessor.</param>
/// <param name="Statistics">The statistics of all values.</param>
internal sealed record ChunkSummary(double First, double Last, bool HasDecrease, RunStatistics Statistics);
