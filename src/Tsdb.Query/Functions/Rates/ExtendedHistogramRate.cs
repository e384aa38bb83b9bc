using Tsdb.Model.Histograms;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Histograms;
using Tsdb.Query.Samples;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The histogram counterpart of <see cref="ExtendedRateFunction"/>.</summary>
/// <param name="annotations">Receives warnings about incompatible samples.</param>
/// <param name="position">The argument's position in the query.</param>
/// <param name="isCounter">True to treat a reset as a restart from zero.</param>
/// <param name="isPerSecond">True to divide by the window's length.</param>
internal sealed class ExtendedHistogramRate(AnnotationCollector annotations, string position, bool isCounter, bool isPerSecond) : HistogramWindowFunction
{
    /// <inheritdoc/>
    protected override void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output)
    {
        output.Presence.Unset(window.Step);
        ReadOnlySpan<byte> labels = series.Labels.Span;
        if (window.HasFloats)
        {
            annotations.Warn(HistogramNotes.MixedKinds(labels), position);
            return;
        }

        CheckHints(series, window);
        if (Change(series, windows, window) is not { } change)
        {
            annotations.Warn(HistogramNotes.MixedSchemas(labels), position);
            return;
        }

        Histogram result = isPerSecond ? HistogramArithmetic.Divide(change, RateGeometry.Seconds(windows.LengthNs)) : change;
        output.Set(window.Step, result with { ResetHint = CounterResetHint.Gauge });
    }

    private void CheckHints(RangeSeries series, in HistogramWindow window)
    {
        int gauges = 0;
        for (int i = window.First; i <= window.Last; i++)
        {
            gauges += series.Histograms[i].ResetHint == CounterResetHint.Gauge ? 1 : 0;
        }

        bool areEdgesGauges = series.Histograms[window.First].ResetHint == CounterResetHint.Gauge
            && series.Histograms[window.Last].ResetHint == CounterResetHint.Gauge;
        if (isCounter ? gauges > 0 : !areEdgesGauges)
        {
            ReadOnlySpan<byte> labels = series.Labels.Span;
            annotations.Warn(isCounter ? HistogramNotes.NotCounter(labels) : HistogramNotes.NotGauge(labels), position);
        }
    }

    // Null when only some of the histograms have custom bounds.
    private Histogram? Change(RangeSeries series, WindowGrid windows, in HistogramWindow window)
    {
        HistogramBuffer samples = series.Histograms;
        for (int i = window.First; i < window.Last; i++)
        {
            if (samples[i].HasCustomBounds != samples[window.Last].HasCustomBounds)
            {
                return null;
            }
        }

        long startNs = series.Bounds.StartsNs[window.Step];
        long endNs = series.Bounds.EndsNs[window.Step];
        bool isSmoothed = windows.Edges == RangeEdges.Smoothed;
        Histogram left = isSmoothed && samples.TimestampsNs[window.First] < startNs ? At(samples, window.First + 1, startNs) : samples[window.First];
        Histogram right = isSmoothed && window.Last > 0 && samples.TimestampsNs[window.Last] > endNs
            ? At(samples, window.Last, endNs)
            : samples[window.Last];
        Histogram change = Combine(right, left, -1);
        if (!isCounter)
        {
            return change;
        }

        // The edge values replace the samples there and already account for an adjacent reset.
        int from = samples.TimestampsNs[window.First] <= startNs ? window.First + 1 : window.First;
        int to = samples.TimestampsNs[window.Last] >= endNs ? window.Last - 1 : window.Last;
        if (to < from)
        {
            return HistogramResets.IsSeenBetween(left, right) ? Combine(change, left, 1) : change;
        }

        change = HistogramResets.IsSeenBetween(left, samples[from]) ? Combine(change, left, 1) : change;
        for (int i = from + 1; i <= to; i++)
        {
            change = HistogramResets.IsBetween(samples[i - 1], samples[i]) ? Combine(change, samples[i - 1], 1) : change;
        }

        return HistogramResets.IsSeenBetween(samples[to], right) ? Combine(change, samples[to], 1) : change;
    }

    private Histogram At(HistogramBuffer samples, int next, long timeNs)
    {
        long earlierNs = samples.TimestampsNs[next - 1];
        double share = (timeNs - earlierNs) / (double)(samples.TimestampsNs[next] - earlierNs);
        return HistogramInterpolation.At(samples[next - 1], samples[next], share, isCounter)!;
    }

    private Histogram Combine(Histogram left, Histogram right, double sign)
    {
        Histogram result = HistogramArithmetic.Combine(left, right, sign, out bool areBoundsJoined)!;
        if (areBoundsJoined)
        {
            annotations.AddInfo(HistogramNotes.JoinedBounds(sign < 0 ? "subtraction" : "addition"), position);
        }

        return result;
    }
}
