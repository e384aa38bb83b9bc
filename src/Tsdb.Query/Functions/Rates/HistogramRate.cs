using Tsdb.Model.Histograms;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Histograms;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>
/// <c>rate</c>, <c>increase</c> and <c>delta</c> of histograms. Each bucket is treated like a float counter, and extrapolation is based on the total count.
/// </summary>
/// <remarks>
/// Resets are found once per series, so a window without one costs a single subtraction. A first sample that is followed by a reset does not contribute and is
/// skipped, whatever its layout.
/// </remarks>
/// <param name="context">The query.</param>
/// <param name="position">The argument's position in the query.</param>
/// <param name="isCounter">True to treat a reset as a restart from zero.</param>
/// <param name="isPerSecond">True to divide by the window's length.</param>
internal sealed class HistogramRate(QueryContext context, string position, bool isCounter, bool isPerSecond) : HistogramWindowFunction
{
    private readonly HistogramRestarts _restarts = new();

    /// <inheritdoc/>
    public override bool KeepsNoSamples => true;

    /// <inheritdoc/>
    protected override void Begin(RangeSeries series)
    {
        if (isCounter)
        {
            _restarts.Find(series.Histograms);
        }
    }

    /// <inheritdoc/>
    protected override void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output)
    {
        int first = window.First;
        int last = window.Last;
        if (window.HasFloats)
        {
            context.Annotations.Warn(HistogramNotes.MixedKinds(series.Labels.Span), position);
            output.Presence.Unset(window.Step);
            return;
        }

        HistogramBuffer samples = series.Histograms;
        long windowStartNs = series.Bounds.StartsNs[window.Step];
        double divisor = isPerSecond ? RateGeometry.Seconds(windows.LengthNs) : 1;
        long endNs = series.Bounds.EndsNs[window.Step];
        if (first < last && IsPlain(samples, first, last))
        {
            CheckHints(series, first, last);
            double plainFactor = RateWindow.Of(first, last, samples.TimestampsNs[first], samples.TimestampsNs[last], windowStartNs, endNs)
                .Factor(samples[last].Count - samples[first].Count, samples[first].Count, isCounter, divisor);
            output.Set(window.Step, HistogramArithmetic.Change(samples[first], samples[last], plainFactor));
            return;
        }

        if (first == last || Change(series, first, last) is not { } change)
        {
            return;
        }

        double factor = RateWindow.Of(first, last, samples.TimestampsNs[first], samples.TimestampsNs[last], windowStartNs, endNs)
            .Factor(change.Count, samples[first].Count, isCounter, divisor);
        output.Set(window.Step, HistogramArithmetic.Multiply(change, factor) with { ResetHint = CounterResetHint.Gauge });
    }

    // The common case, which needs no intermediate histograms.
    private bool IsPlain(HistogramBuffer samples, int first, int last) =>
        (!isCounter || (_restarts.IsUniform && _restarts.NextFrom(first + 1) == _restarts.NextFrom(last + 1)))
        && samples[last].HasLayoutOf(samples[first]);

    // Null when only some of the histograms have custom bounds.
    private Histogram? Change(RangeSeries series, int first, int last)
    {
        HistogramBuffer samples = series.Histograms;
        CheckHints(series, first, last);
        bool countsFirst = !(isCounter && _restarts.IsAt(first + 1));
        int from = countsFirst ? first : first + 1;
        Histogram? change = samples[last];
        if (isCounter && !_restarts.IsUniform)
        {
            int schema = change.Schema;
            for (int i = from; i < last; i++)
            {
                schema = Math.Min(schema, samples[i].Schema);
                if (samples[i].HasCustomBounds != change.HasCustomBounds)
                {
                    return WarnMixedSchemas(series);
                }
            }

            change = HistogramLayout.WithSchema(change, schema);
        }

        if (countsFirst)
        {
            change = Combine(change, samples[first], -1);
        }

        if (isCounter)
        {
            int next = _restarts.NextFrom(first + 2);
            for (; change is not null && next < _restarts.Count && _restarts[next] <= last; next++)
            {
                change = Combine(change, samples[_restarts[next] - 1], 1);
            }
        }

        return change ?? WarnMixedSchemas(series);
    }

    private void CheckHints(RangeSeries series, int first, int last)
    {
        HistogramBuffer samples = series.Histograms;
        bool isWrong = isCounter
            ? _restarts.HasGauges && HasGauge(samples, first, last)
            : samples[first].ResetHint != CounterResetHint.Gauge || samples[last].ResetHint != CounterResetHint.Gauge;
        if (isWrong)
        {
            ReadOnlySpan<byte> labels = series.Labels.Span;
            context.Annotations.Warn(isCounter ? HistogramNotes.NotCounter(labels) : HistogramNotes.NotGauge(labels), position);
        }
    }

    private static bool HasGauge(HistogramBuffer samples, int first, int last)
    {
        while (first <= last && samples[first].ResetHint != CounterResetHint.Gauge)
        {
            first++;
        }

        return first <= last;
    }

    private Histogram? Combine(Histogram left, Histogram right, double sign)
    {
        Histogram? result = HistogramArithmetic.Combine(left, right, sign, out bool areBoundsJoined);
        if (areBoundsJoined)
        {
            context.Annotations.AddInfo(HistogramNotes.JoinedBounds(sign < 0 ? "subtraction" : "addition"), position);
        }

        return result;
    }

    private Histogram? WarnMixedSchemas(RangeSeries series)
    {
        context.Annotations.Warn(HistogramNotes.MixedSchemas(series.Labels.Span), position);
        return null;
    }
}
