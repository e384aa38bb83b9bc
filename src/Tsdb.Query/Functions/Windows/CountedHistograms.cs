using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary><c>count_over_time</c> and <c>present_over_time</c> for windows with histograms: both sample types are counted.</summary>
/// <param name="isPresence">True to return 1 instead of the count.</param>
internal sealed class CountedHistograms(bool isPresence) : HistogramWindowFunction
{
    /// <inheritdoc/>
    protected override void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output) =>
        output.Set(window.Step, isPresence ? 1 : window.Count);
}
