using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions.Rates;

/// <summary>
/// <c>rate</c>, <c>increase</c> and <c>delta</c> of an <c>anchored</c> or <c>smoothed</c> range: the change from edge to edge, nothing extrapolated.
/// </summary>
/// <remarks>
/// An anchored left edge uses the last sample before it; smoothed edges interpolate between the surrounding samples. The order of operations follows
/// Prometheus.
/// </remarks>
internal sealed class ExtendedRateFunction : RangeFunction
{
    private readonly bool _isCounter;
    private readonly bool _isPerSecond;
    private readonly CounterResets _resets = new();

    /// <summary>Creates the function.</summary>
    /// <param name="isCounter">True to treat a decrease as a counter reset.</param>
    /// <param name="isPerSecond">True to divide by the window's length.</param>
    public ExtendedRateFunction(bool isCounter, bool isPerSecond)
    {
        _isCounter = isCounter;
        _isPerSecond = isPerSecond;
    }

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        if (_isCounter)
        {
            _resets.Find(series);
        }

        double divisor = _isPerSecond ? RateGeometry.Seconds(windows.LengthNs) : 1; // dividing by 1 is exact
        for (int step = 0; step < output.Steps; step++)
        {
            int first = series.Bounds.First[step];
            int last = series.Bounds.End[step] - 1;
            if (first <= last)
            {
                output.Set(step, Change(series, step, first, last, windows.Edges == RangeEdges.Smoothed) / divisor);
            }
        }
    }

    private double Change(RangeSeries series, int step, int first, int last, bool isSmoothed)
    {
        ReadOnlySpan<long> timestampsNs = series.Samples.TimestampsNs;
        ReadOnlySpan<double> values = series.Samples.Values;
        long startNs = series.Bounds.StartsNs[step];
        long endNs = series.Bounds.EndsNs[step];
        double left = isSmoothed && timestampsNs[first] < startNs
            ? Interpolation.At(timestampsNs, values, first + 1, startNs, _isCounter)
            : values[first];
        double right = isSmoothed && last > 0 && timestampsNs[last] > endNs
            ? Interpolation.At(timestampsNs, values, last, endNs, _isCounter)
            : values[last];
        double change = right - left;
        if (!_isCounter)
        {
            return change;
        }

        // The edge values replace the samples there and already account for an adjacent reset.
        int from = timestampsNs[first] <= startNs ? first + 1 : first;
        int to = timestampsNs[last] >= endNs ? last - 1 : last;
        if (to < from)
        {
            return right < left ? change + left : change;
        }

        // Under heavy cancellation the result depends on the order of addition, so recompute in sample order.
        double total = change + Lost(left, right, values, from, to, isInOrder: false);
        return Math.Abs(total) < Math.Abs(change) * CounterResets.SmallestPart ? change + Lost(left, right, values, from, to, isInOrder: true) : total;
    }

    private double Lost(double left, double right, ReadOnlySpan<double> values, int from, int to, bool isInOrder)
    {
        double lost = values[from] < left ? left : 0;
        if (!_resets.IsEmpty)
        {
            lost = isInOrder ? _resets.AddEach(lost, values, from, to) : _resets.AddLost(lost, values, from, to);
        }

        return right < values[to] ? lost + values[to] : lost;
    }
}
