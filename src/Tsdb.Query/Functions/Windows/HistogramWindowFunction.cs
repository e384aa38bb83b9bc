using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A function that evaluates each window with histograms independently.</summary>
internal abstract class HistogramWindowFunction : HistogramRangeFunction
{
    /// <inheritdoc/>
    public sealed override void Evaluate(RangeSeries series, WindowGrid windows, SeriesColumn output)
    {
        Begin(series);
        WindowBounds histograms = series.HistogramBounds!;
        for (int step = 0; step < output.Steps; step++)
        {
            int first = histograms.First[step];
            int end = histograms.End[step];
            if (first < end)
            {
                series.Visit(end - first);
                Evaluate(series, windows, new HistogramWindow(step, first, end - 1, series.Bounds.First[step], series.Bounds.End[step]), output);
            }
        }
    }

    /// <summary>Called once per series, before its first window.</summary>
    protected virtual void Begin(RangeSeries series)
    {
    }

    /// <summary>Computes the function over a window.</summary>
    /// <param name="series">The samples.</param>
    /// <param name="windows">The window grid.</param>
    /// <param name="window">The window.</param>
    /// <param name="output">Holds the float-only result on entry; receives the final result.</param>
    protected abstract void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output);
}
