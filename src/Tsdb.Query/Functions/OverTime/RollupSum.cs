using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The sum of the samples of neighbouring rollups.</summary>
/// <param name="Sum">The compensated sum.</param>
/// <param name="Count">How many samples there are.</param>
internal readonly record struct RollupSum(CompensatedSum Sum, double Count);
