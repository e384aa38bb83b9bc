using Tsdb.Model.Reading;

namespace Tsdb.Storage.Chunks;

/// <summary>What a block's index knows about the values of a whole chunk, none of which is NaN.</summary>
/// <param name="First">The first value.</param>
/// <param name="Last">The last value.</param>
/// <param name="Statistics">The statistics of all values.</param>
internal sealed record ChunkSummary(double First, double Last, RunStatistics Statistics);
