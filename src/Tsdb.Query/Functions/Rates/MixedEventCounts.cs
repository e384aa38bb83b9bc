using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>
/// <c>changes</c> and <c>resets</c> for series with histograms. Floats and histograms are merged in time order, and a change of sample type counts as an event.
/// </summary>
/// <param name="happened">Returns true if the event occurred between a histogram and the previous one.</param>
internal sealed class MixedEventCounts<TEvent>(Func<HistogramBuffer, int, bool> happened) : HistogramRangeFunction
    where TEvent : struct, ISampleEvent
{
    private readonly SeriesScratch<long> _timestampsNs = new();
    private readonly SeriesScratch<int> _counts = new(); // up to each sample
    private WindowBounds? _bounds;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, SeriesColumn output)
    {
        if (_bounds is null)
        {
            series.Budget.Take(0, (long)windows.Count * WindowBounds.BytesPerWindow);
            _bounds = new WindowBounds(series.Budget, windows);
        }

        int count = series.Samples.Count + series.Histograms.Count;
        Count(series, _timestampsNs.Of(count, series.Budget), _counts.Of(count, series.Budget));
        _bounds.Update(TimestampColumnKey.Unknown, _timestampsNs.Items.AsSpan(0, count));
        output.Clear();
        for (int step = 0; step < output.Steps; step++)
        {
            int first = _bounds.First[step];
            int end = _bounds.End[step];
            if (first < end)
            {
                output.Set(step, _counts.Items[end - 1] - _counts.Items[first]);
            }
        }
    }

    private void Count(RangeSeries series, Span<long> timestampsNs, Span<int> counts)
    {
        SampleWindow floats = SampleWindow.Over(series.Samples);
        HistogramBuffer histograms = series.Histograms;
        int nextFloat = 0;
        int nextHistogram = 0;
        bool wasHistogram = false;
        for (int i = 0; i < counts.Length; i++)
        {
            bool isHistogram = nextFloat == floats.Values.Length
                || (nextHistogram < histograms.Count && histograms.TimestampsNs[nextHistogram] < floats.TimestampsNs[nextFloat]);
            bool isEvent = i > 0
                && (isHistogram != wasHistogram || (isHistogram ? happened(histograms, nextHistogram) : TEvent.Happened(floats, nextFloat)));
            timestampsNs[i] = isHistogram ? histograms.TimestampsNs[nextHistogram++] : floats.TimestampsNs[nextFloat++];
            counts[i] = i == 0 ? 0 : counts[i - 1] + (isEvent ? 1 : 0);
            wasHistogram = isHistogram;
        }
    }
}
