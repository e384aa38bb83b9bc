using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>mad_over_time</c>: the median absolute deviation; NaN if any value is NaN.</summary>
internal sealed class MadOverTimeFunction : RangeFunction
{
    private readonly WindowFunction<MadOverTimeKernel> _direct = new();
    private readonly OrderedWindow _ordered = new();
    private int _nearest; // first rank of the half nearest to the median

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        if (!series.HasOverlaps)
        {
            _direct.Evaluate(series, windows, parameters, output);
            return;
        }

        ReadOnlySpan<double> values = series.Samples.Values;
        _ordered.Restart();
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End; step++)
        {
            int first = series.Bounds.First[step];
            int end = series.Bounds.End[step];
            if (first == end)
            {
                continue;
            }

            _ordered.MoveTo(values, first, end, series.Budget);
            if (_ordered.IsFinite || IsFinite(_ordered))
            {
                output.Set(step, DistanceFrom(_ordered.Quantile(0.5), _ordered, end - first - 1));
            }
            else
            {
                series.Visit(end - first);
                output.Set(step, MadOverTimeKernel.Of(values[first..end]));
            }
        }
    }

    private static bool IsFinite(OrderedWindow values) =>
        double.IsFinite(values[values.PositionOf(0)]) && double.IsFinite(values[values.PositionOf(values.Count - 1)]);

    // The half of the values nearest to the median is contiguous in sorted order and moves little between windows, so slide the previous window's range until
    // it fits.
    private double DistanceFrom(double median, OrderedWindow values, int last)
    {
        int others = last / 2; // in that half, excluding its first value
        _nearest = Math.Min(_nearest, last - others);
        int low = values.PositionOf(_nearest);
        int high = values.PositionOf(_nearest + others);
        double before = double.PositiveInfinity; // distances of the neighbors on both sides
        double after = double.PositiveInfinity;
        for (; _nearest > 0; _nearest--)
        {
            int next = values.Before(low);
            before = median - values[next];
            if (!(before < values[high] - median))
            {
                break;
            }

            (low, high, before) = (next, others == 0 ? next : values.Before(high), double.PositiveInfinity);
        }

        for (; _nearest + others < last; _nearest++)
        {
            int next = values.After(high);
            after = values[next] - median;
            if (!(after < median - values[low]))
            {
                break;
            }

            before = median - values[low];
            (low, high, after) = (others == 0 ? next : values.After(low), next, double.PositiveInfinity);
        }

        double distance = Math.Max(median - values[low], values[high] - median);
        return last % 2 == 0 ? distance : (distance * 0.5) + (Math.Min(before, after) * 0.5);
    }
}
