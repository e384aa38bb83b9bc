using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>max_over_time</c> and <c>min_over_time</c>.</summary>
/// <remarks>Windows with little overlap are scanned directly with SIMD, which is faster than building the general window state.</remarks>
internal sealed class ExtremeFunction<TOrder> : RangeFunction
    where TOrder : struct, IValueOrder
{
    private const int MinOverlaps = 8; // for totally ordered values; below it, a SIMD scan per window is as fast

    private readonly SeriesScratch<double> _scratch = new();
    private readonly SlidingFunction<ExtremeOverTimeKernel<TOrder>, ExtremeSummary<TOrder>> _sliding = new();

    /// <inheritdoc/>
    public override WindowNeeds Needs => WindowNeeds.Extremes;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        ReadOnlySpan<double> values = series.Samples.Values;
        StepRange steps = series.Bounds.Steps;
        ReadOnlySpan<int> first = steps.Of(series.Bounds.First);
        ReadOnlySpan<int> end = steps.Of(series.Bounds.End);
        Span<double> results = steps.Of(output.Values);
        if (series.Overlaps(MinOverlaps) && (series.Samples.AreKnownIntegers || Extremes.AreOrdered(values)))
        {
            series.Bounds.Presence.CopyTo(output.Presence.Words);
            TOrder.BestOfSliding(values, first, end, _scratch.Of(values.Length, series.Budget), results);
            return;
        }

        if (series.Overlaps(ExtremeOverTimeKernel<TOrder>.MinOverlaps))
        {
            _sliding.Evaluate(series, windows, parameters, output);
            return;
        }

        series.Visit(series.Bounds.SampleCount);
        series.Bounds.Presence.CopyTo(output.Presence.Words);
        if (series.Samples.AreKnownIntegers)
        {
            TOrder.BestOfEach(values, first, end, results);
            return;
        }

        for (int step = 0; step < results.Length; step++)
        {
            ReadOnlySpan<double> window = values[first[step]..end[step]];
            if (!window.IsEmpty)
            {
                results[step] = TOrder.Best(window);
            }
        }
    }
}
