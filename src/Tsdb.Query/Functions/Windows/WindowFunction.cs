using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>Runs a kernel over each step's window.</summary>
internal sealed class WindowFunction<TKernel>(WindowNeeds needs = WindowNeeds.All) : RangeFunction
    where TKernel : struct, IWindowKernel
{
    /// <inheritdoc/>
    public override WindowNeeds Needs => needs;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        SampleWindow samples = SampleWindow.Over(series.Samples);
        ReadOnlySpan<int> first = series.Bounds.First;
        ReadOnlySpan<int> end = series.Bounds.End;
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End; step++)
        {
            int count = end[step] - first[step];
            if (count == 0)
            {
                continue;
            }

            series.Visit(count);
            if (TKernel.TryEvaluate(samples.At(first[step], end[step], step, windows, parameters), out double result))
            {
                output.Set(step, result);
            }
        }
    }
}
