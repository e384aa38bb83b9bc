using Tsdb.Model.Rollups;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Rates;

/// <summary><c>rate</c>, <c>increase</c> and <c>delta</c> of rollups: as <see cref="RateFunction"/>.</summary>
/// <param name="IsCounter">True for <c>rate</c> and <c>increase</c>.</param>
/// <param name="IsPerSecond">True for <c>rate</c>.</param>
internal readonly record struct RollupRateKernel(bool IsCounter, bool IsPerSecond) : IRollupKernel<RollupChange>
{
    // A change below this fraction of its terms has lost significant digits to cancellation.
    private const double SmallestPart = 1.0 / 1024;

    /// <inheritdoc/>
    public RollupChange Of(in Rollup rollup) => RollupChange.Of(rollup);

    /// <inheritdoc/>
    public RollupChange Join(in RollupChange earlier, in RollupChange later) => RollupChange.Join(earlier, later);

    /// <inheritdoc/>
    public bool TryEvaluate(in RollupWindow window, in RollupChange summary, out double result)
    {
        if (summary.Count < 2)
        {
            result = 0;
            return false;
        }

        double change = summary.Last - summary.First;
        if (IsCounter && summary.Resets > 0) // otherwise add nothing, to preserve -0
        {
            double total = change + summary.Lost;
            change = Math.Abs(total) > (Math.Abs(change) + summary.LostSize) * SmallestPart ? total : AddLost(change, window.Rollups);
        }

        long firstNs = window.Rollups[0].TimeNs(RollupColumn.FirstAt);
        long lastNs = window.Rollups[^1].TimeNs(RollupColumn.LastAt);
        var geometry = RateWindow.Of(0, (int)summary.Count - 1, firstNs, lastNs, window.StartNs, window.EndNs);
        result = geometry.Extrapolate(change, summary.First, IsCounter, IsPerSecond ? RateGeometry.Seconds(window.EndNs - window.StartNs) : 1)
            * (IsPerSecond ? 1 : window.Share);
        return true;
    }

    // Adds in sample order, because floating-point addition is not associative.
    private static double AddLost(double change, ReadOnlySpan<Rollup> rollups)
    {
        double last = double.NaN;
        foreach (ref readonly Rollup rollup in rollups)
        {
            if (rollup[RollupColumn.First] < last)
            {
                change += last;
            }

            if (rollup[RollupColumn.Resets] > 0)
            {
                change += rollup[RollupColumn.BeforeResets];
            }

            last = rollup[RollupColumn.Last];
        }

        return change;
    }
}
