using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>sum_over_time</c> and <c>avg_over_time</c>. Integers use prefix sums; other values are summed per window.</summary>
internal sealed class SumFunction<TKernel> : RangeFunction
    where TKernel : struct, ISlidingKernel<SumSummary>
{
    private const double LargestSummand = 1e290; // below this, no window sum overflows in any order of addition
    private const int MinOverlaps = 2; // windows per sample at which prefix sums become faster

    private readonly bool _isMean;
    private readonly SlidingFunction<TKernel, SumSummary> _sliding = new();
    private readonly WindowFunction<TKernel> _direct = new();
    private readonly SeriesScratch<double> _sums = new(); // of the values before each sample

    /// <summary>Creates the function.</summary>
    /// <param name="isMean">True to divide sums by their counts, as the kernel does.</param>
    public SumFunction(bool isMean) => _isMean = isMean;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        if (series.Samples.HasExactSums)
        {
            EvaluateExactly(series, output);
            return;
        }

        bool mayOverflow = Extremes.Max(series.Samples.Values) > LargestSummand || Extremes.Min(series.Samples.Values) < -LargestSummand;
        RangeFunction general = mayOverflow ? _direct : _sliding;
        general.Evaluate(series, windows, parameters, output);
    }

    private void EvaluateExactly(RangeSeries series, SeriesColumn output)
    {
        ReadOnlySpan<double> values = series.Samples.Values;
        StepRange steps = series.Bounds.Steps;
        Span<double> results = steps.Of(output.Values);
        ReadOnlySpan<int> first = series.Bounds.First.Slice(steps.First, results.Length);
        ReadOnlySpan<int> end = series.Bounds.End.Slice(steps.First, results.Length);
        if (series.Overlaps(MinOverlaps))
        {
            Span<double> sums = _sums.Of(values.Length + 1, series.Budget);
            sums[0] = 0;
            SmallIntegers.RunningSums(values, sums[1..]);
            for (int step = 0; step < results.Length; step++)
            {
                results[step] = sums[end[step]] - sums[first[step]];
            }
        }
        else
        {
            for (int step = 0; step < results.Length; step++)
            {
                results[step] = SmallIntegers.Sum(values[first[step]..end[step]]);
            }
        }

        if (_isMean)
        {
            DivideByCounts(results, first, end);
        }

        series.Bounds.Presence.CopyTo(output.Presence.Words);
    }

    private static void DivideByCounts(Span<double> sums, ReadOnlySpan<int> first, ReadOnlySpan<int> end)
    {
        ReadOnlySpan<Vector128<int>> firstLanes = MemoryMarshal.Cast<int, Vector128<int>>(first);
        ReadOnlySpan<Vector128<int>> endLanes = MemoryMarshal.Cast<int, Vector128<int>>(end);
        Span<Vector256<double>> lanes = Avx.IsSupported ? MemoryMarshal.Cast<double, Vector256<double>>(sums) : [];
        for (int i = 0; i < lanes.Length; i++)
        {
            lanes[i] /= Avx.ConvertToVector256Double(endLanes[i] - firstLanes[i]);
        }

        for (int step = lanes.Length * Vector256<double>.Count; step < sums.Length; step++)
        {
            sums[step] /= end[step] - first[step];
        }
    }
}
