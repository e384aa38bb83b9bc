using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>
/// <c>rate</c> and <c>increase</c> with start timestamps, which reveal resets that the values do not show and counters that started from zero inside the
/// window. Series without start timestamps use the plain implementation.
/// </summary>
internal sealed class StartTimestampRateFunction : RangeFunction
{
    private readonly RateFunction _plain;
    private readonly QueryContext _context;
    private readonly string _position;
    private readonly bool _isPerSecond;
    private readonly CounterResets _resets = new();
    private readonly EventCounts<StartOverlap> _overlaps = new();

    /// <summary>Creates the function.</summary>
    /// <param name="context">The query.</param>
    /// <param name="position">The argument's position in the query.</param>
    /// <param name="isPerSecond">True to divide by the window's length.</param>
    public StartTimestampRateFunction(QueryContext context, string position, bool isPerSecond)
    {
        _plain = new RateFunction(isCounter: true, isPerSecond);
        _context = context;
        _position = position;
        _isPerSecond = isPerSecond;
    }

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        if (series.Samples.StartTimestampsNs.IsEmpty)
        {
            _plain.Evaluate(series, windows, parameters, output);
            return;
        }

        SampleWindow samples = SampleWindow.Over(series.Samples);
        _resets.Find(samples, series);
        _overlaps.Load(samples, series.Budget);
        double divisor = _isPerSecond ? RateGeometry.Seconds(windows.LengthNs) : 1; // dividing by 1 is exact
        for (int step = 0; step < output.Steps; step++)
        {
            int first = series.Bounds.First[step];
            int last = series.Bounds.End[step] - 1;
            if (first > last)
            {
                continue;
            }

            double change = Change(series, first, last);
            long startNs = series.Bounds.StartsNs[step];
            double toEnd = RateGeometry.Seconds(series.Bounds.EndsNs[step] - series.Samples.TimestampsNs[last]);
            if (StartsInside(series.Samples, first, startNs))
            {
                output.Set(step, (change + series.Samples.Values[first]) * (FactorFromStart(
                    series.Samples.TimestampsNs, series.Samples.StartTimestampsNs[first], first, last, toEnd) / divisor));
            }
            else if (first < last)
            {
                output.Set(step, change * (Factor(series.Samples, first, last, change, startNs, toEnd) / divisor));
            }
        }
    }

    private static bool StartsInside(SampleBuffer samples, int first, long startNs)
    {
        long beganNs = samples.StartTimestampsNs[first];
        return beganNs != 0 && beganNs > startNs && beganNs < samples.TimestampsNs[first];
    }

    /// <summary>
    /// The extrapolation factor for a counter that started inside the window. It was zero at its start, so there is no extrapolation to the left.
    /// </summary>
    /// <param name="timestampsNs">The samples' timestamps.</param>
    /// <param name="beganNs">The counter's start timestamp.</param>
    /// <param name="first">Index of the window's first sample.</param>
    /// <param name="last">Index of the window's last sample.</param>
    /// <param name="toEnd">Seconds from the last sample to the window's end.</param>
    public static double FactorFromStart(ReadOnlySpan<long> timestampsNs, long beganNs, int first, int last, double toEnd)
    {
        double sampled = RateGeometry.Seconds(timestampsNs[last] - beganNs);
        double spacing = SpacingOf(timestampsNs, first, last);
        toEnd = toEnd >= spacing * 1.1 ? spacing / 2 : toEnd;
        return (sampled + toEnd) / sampled;
    }

    private static double Factor(SampleBuffer samples, int first, int last, double change, long startNs, double toEnd)
    {
        double sampled = RateGeometry.Seconds(samples.TimestampsNs[last] - samples.TimestampsNs[first]);
        double toStart = RateGeometry.Seconds(samples.TimestampsNs[first] - startNs);
        double spacing = SpacingOf(samples.TimestampsNs, first, last);
        double threshold = spacing * 1.1;
        toStart = toStart >= threshold ? spacing / 2 : toStart;
        if (change > 0 && samples.Values[first] >= 0)
        {
            // A counter is never extrapolated below zero.
            double toZero = sampled * (samples.Values[first] / change);
            toStart = toZero < toStart ? toZero : toStart;
        }

        toEnd = toEnd >= threshold ? spacing / 2 : toEnd;
        return (sampled + toStart + toEnd) / sampled;
    }

    private static double SpacingOf(ReadOnlySpan<long> timestampsNs, int first, int last) =>
        first == last ? 0 : RateGeometry.Seconds(timestampsNs[last] - timestampsNs[first]) / (last - first);

    private double Change(RangeSeries series, int first, int last)
    {
        if (_overlaps.Between(first, last) > 0)
        {
            string name = Encoding.UTF8.GetString(CanonicalLabels.ValueOf(series.Labels.Span, LabelNames.MetricNameUtf8));
            _context.Annotations.Warn(
                $"sample has start time that overlaps with previous sample timestamp for metric \"{name}\"", _position);
        }

        ReadOnlySpan<double> values = series.Samples.Values;
        return _resets.AddLost(values[last] - values[first], values, first, last);
    }
}
