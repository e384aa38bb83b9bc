using Tsdb.Model.Rollups;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>sum_over_time</c> and <c>avg_over_time</c> of rollups.</summary>
/// <param name="IsMean">True to divide sums by their counts.</param>
internal readonly record struct RollupSumKernel(bool IsMean) : IRollupKernel<RollupSum>
{
    /// <inheritdoc/>
    public RollupSum Of(in Rollup rollup) =>
        new(new CompensatedSum { Sum = rollup[RollupColumn.Sum], Compensation = rollup[RollupColumn.SumRest] }, rollup[RollupColumn.Count]);

    /// <inheritdoc/>
    public RollupSum Join(in RollupSum earlier, in RollupSum later)
    {
        CompensatedSum sum = earlier.Sum;
        sum.Add(later.Sum.Sum);
        sum.Compensation += later.Sum.Compensation;
        return new RollupSum(sum, earlier.Count + later.Count);
    }

    /// <inheritdoc/>
    public bool TryEvaluate(in RollupWindow window, in RollupSum summary, out double result)
    {
        // Whether a sum of very large values overflows depends on the order of addition.
        CompensatedSum sum = double.IsFinite(summary.Sum.Sum) ? summary.Sum : SumOf(window.Rollups);
        result = IsMean ? (sum.Sum / summary.Count) + (sum.Compensation / summary.Count) : sum.Total * window.Share;
        return true;
    }

    private static CompensatedSum SumOf(ReadOnlySpan<Rollup> rollups)
    {
        var sum = default(CompensatedSum);
        foreach (ref readonly Rollup rollup in rollups)
        {
            sum.Add(rollup[RollupColumn.Sum]);
            sum.Add(rollup[RollupColumn.SumRest]);
        }

        return sum;
    }
}
