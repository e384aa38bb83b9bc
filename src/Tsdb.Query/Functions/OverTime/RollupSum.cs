using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The sum of the samples of adjacent rollups.</summary>
/// <param name="Sum">The compensated sum.</param>
/// <param name="Count">The number of samples.</param>
internal readonly record struct RollupSum(CompensatedSum Sum, double Count);
