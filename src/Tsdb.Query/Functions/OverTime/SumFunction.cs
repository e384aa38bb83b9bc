using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>sum_over_time</c> and <c>avg_over_time</c>: whole numbers are summed once a series, others window by window.</summary>
internal sealed class SumFunction<TKernel> : RangeFunction
    where TKernel : struct, ISlidingKernel<SumSummary>
{
    private const double LargestSummand = 1e290; // up to here no sum of any window overflows, in whatever order
    private const int FewestOverlaps = 2; // in so many windows a sample has to be for sums that run through the series to pay

    private readonly bool _isMean;
    private readonly SlidingFunction<TKernel, SumSummary> _sliding = new();
    private readonly WindowFunction<TKernel> _direct = new();
    private readonly IntegerSums _sums = new();

    /// <summary>Creates the function.</summary>
    /// <param name="isMean">True to divide sums by their counts, as the kernel does.</param>
    public SumFunction(bool isMean) => _isMean = isMean;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        if (!TryEvaluateWhole(series, output))
        {
            bool mayOverflow = Extremes.Max(series.Samples.Values) > LargestSummand || Extremes.Min(series.Samples.Values) < -LargestSummand;
            RangeFunction general = mayOverflow ? _direct : _sliding;
            general.Evaluate(series, windows, parameters, output);
        }
    }

    // False, and no value anywhere, when a number is not whole or not small.
    private bool TryEvaluateWhole(RangeSeries series, SeriesColumn output)
    {
        ReadOnlySpan<double> values = series.Samples.Values;
        WindowBounds bounds = series.Bounds;
        Span<double> results = output.Values;
        bool isWhole = series.Overlaps(FewestOverlaps)
            ? _sums.TrySumOverlapping(values, bounds.First, bounds.End, results, series.Budget)
            : TrySumEach(values, bounds.First, bounds.End, results);
        if (!isWhole)
        {
            return false;
        }

        if (_isMean)
        {
            DivideByCounts(results, bounds.First, bounds.End);
        }

        bounds.Presence.CopyTo(output.Presence.Words);
        return true;
    }

    private static bool TrySumEach(ReadOnlySpan<double> values, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> sums)
    {
        for (int step = 0; step < sums.Length; step++)
        {
            if (!IntegerSums.TrySum(values[first[step]..end[step]], out sums[step]))
            {
                return false;
            }
        }

        return true;
    }

    private static void DivideByCounts(Span<double> sums, ReadOnlySpan<int> first, ReadOnlySpan<int> end)
    {
        for (int step = 0; step < sums.Length; step++)
        {
            sums[step] /= end[step] - first[step];
        }
    }
}
