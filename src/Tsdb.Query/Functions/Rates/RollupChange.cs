using Tsdb.Model.Rollups;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The change of a counter over consecutive rollups.</summary>
/// <param name="Count">The number of samples.</param>
/// <param name="First">The first value.</param>
/// <param name="Last">The last value.</param>
/// <param name="Resets">The number of resets.</param>
/// <param name="Lost">The sum of the values before each reset.</param>
/// <param name="LostSize">The sum of their magnitudes.</param>
internal readonly record struct RollupChange(double Count, double First, double Last, double Resets, double Lost, double LostSize)
{
    /// <summary>The change over one rollup.</summary>
    public static RollupChange Of(in Rollup rollup) => new(
        rollup[RollupColumn.Count], rollup[RollupColumn.First], rollup[RollupColumn.Last], rollup[RollupColumn.Resets], rollup[RollupColumn.BeforeResets],
        Math.Abs(rollup[RollupColumn.BeforeResets]));

    /// <summary>Combines two ranges in time order, accounting for a reset between them.</summary>
    public static RollupChange Join(in RollupChange earlier, in RollupChange later)
    {
        bool isReset = later.First < earlier.Last;
        double lost = isReset ? earlier.Last : 0;
        return new(
            earlier.Count + later.Count, earlier.First, later.Last, earlier.Resets + later.Resets + (isReset ? 1 : 0), earlier.Lost + lost + later.Lost,
            earlier.LostSize + Math.Abs(lost) + later.LostSize);
    }
}
