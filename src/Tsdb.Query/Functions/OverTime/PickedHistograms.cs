using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>
/// <c>first_over_time</c>, <c>last_over_time</c> and their timestamp variants: the first or last sample of a window, whether float or histogram.
/// </summary>
/// <param name="isLast">True for the last sample.</param>
/// <param name="returnsTime">True to return the timestamp in seconds.</param>
internal sealed class PickedHistograms(bool isLast, bool returnsTime) : HistogramWindowFunction
{
    /// <inheritdoc/>
    protected override void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output)
    {
        if (!(isLast ? window.EndsWithHistogram(series) : window.StartsWithHistogram(series)))
        {
            return;
        }

        int picked = isLast ? window.Last : window.First;
        if (returnsTime)
        {
            output.Set(window.Step, SampleTime.ToSeconds(series.Histograms.TimestampsNs[picked]));
        }
        else
        {
            output.Set(window.Step, series.Histograms[picked]);
        }
    }
}
