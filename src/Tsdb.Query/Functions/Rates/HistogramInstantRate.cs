using Tsdb.Model.Histograms;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Histograms;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary><c>irate</c> and <c>idelta</c> of histograms: the change between the last two samples.</summary>
/// <param name="annotations">Receives warnings about incompatible samples.</param>
/// <param name="position">The argument's position in the query.</param>
/// <param name="isRate">True for <c>irate</c>: counters, per second.</param>
internal sealed class HistogramInstantRate(AnnotationCollector annotations, string position, bool isRate) : HistogramWindowFunction
{
    /// <inheritdoc/>
    protected override void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output)
    {
        if (window.Count < 2)
        {
            return;
        }

        HistogramBuffer samples = series.Histograms;
        bool endsWithHistogram = window.EndsWithHistogram(series);
        HistogramWindow before = endsWithHistogram ? window with { Last = window.Last - 1 } : window with { EndFloat = window.EndFloat - 1 };
        bool isBeforeHistogram = before.Last >= before.First && before.EndsWithHistogram(series);
        if (endsWithHistogram && isBeforeHistogram)
        {
            output.Presence.Unset(window.Step);
            CheckHints(series, samples[window.Last - 1], samples[window.Last]);
            if (Change(series, window.Last) is { } change)
            {
                output.Set(window.Step, change with { ResetHint = CounterResetHint.Gauge });
            }
        }
        else if (endsWithHistogram || isBeforeHistogram)
        {
            output.Presence.Unset(window.Step);
            annotations.Warn(HistogramNotes.MixedKinds(series.Labels.Span), position);
        }
    }

    private void CheckHints(RangeSeries series, Histogram previous, Histogram last)
    {
        int gauges = (previous.ResetHint == CounterResetHint.Gauge ? 1 : 0) + (last.ResetHint == CounterResetHint.Gauge ? 1 : 0);
        if (isRate ? gauges > 0 : gauges < 2)
        {
            ReadOnlySpan<byte> labels = series.Labels.Span;
            annotations.Warn(isRate ? HistogramNotes.NotCounter(labels) : HistogramNotes.NotGauge(labels), position);
        }
    }

    private Histogram? Change(RangeSeries series, int last)
    {
        HistogramBuffer samples = series.Histograms;
        Histogram? change = samples[last];
        if (!isRate || !HistogramRestarts.IsBefore(samples, last))
        {
            change = HistogramArithmetic.Combine(change, samples[last - 1], -1, out bool areBoundsJoined);
            if (areBoundsJoined)
            {
                annotations.AddInfo(HistogramNotes.JoinedBounds("subtraction"), position);
            }

            if (change is null)
            {
                annotations.Warn(HistogramNotes.MixedSchemas(series.Labels.Span), position);
                return null;
            }
        }

        return isRate ? HistogramArithmetic.Divide(change, RateGeometry.Seconds(samples.TimestampsNs[last] - samples.TimestampsNs[last - 1])) : change;
    }
}
