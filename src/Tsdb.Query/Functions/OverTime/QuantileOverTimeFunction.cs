using System.Buffers;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>quantile_over_time</c>; the quantile is the first parameter.</summary>
internal sealed class QuantileOverTimeFunction : RangeFunction
{
    private readonly QueryContext _context;
    private readonly string _position;
    private readonly OrderedWindow _ordered = new();

    /// <summary>Creates the function. The position is that of the quantile argument, for the out-of-range warning.</summary>
    public QuantileOverTimeFunction(QueryContext context, string position)
    {
        _context = context;
        _position = position;
    }

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        _context.Annotations.WarnAboutQuantiles(parameters.First, _position);
        if (series.HasOverlaps)
        {
            EvaluateSliding(series, parameters.First, output);
        }
        else
        {
            EvaluateWindows(series, parameters.First, output);
        }
    }

    private static void EvaluateWindows(RangeSeries series, ReadOnlySpan<double> quantiles, SeriesColumn output)
    {
        ReadOnlySpan<double> values = series.Samples.Values;
        double[] scratch = ArrayPool<double>.Shared.Rent(values.Length);
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End; step++)
        {
            ReadOnlySpan<double> window = values[series.Bounds.First[step]..series.Bounds.End[step]];
            if (!window.IsEmpty)
            {
                series.Visit(window.Length);
                window.CopyTo(scratch);
                output.Set(step, Quantiles.Of(quantiles[step], scratch.AsSpan(0, window.Length)));
            }
        }

        ArrayPool<double>.Shared.Return(scratch);
    }

    private void EvaluateSliding(RangeSeries series, ReadOnlySpan<double> quantiles, SeriesColumn output)
    {
        ReadOnlySpan<int> first = series.Bounds.First;
        ReadOnlySpan<int> end = series.Bounds.End;
        _ordered.Restart();
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End; step++)
        {
            if (first[step] < end[step])
            {
                _ordered.MoveTo(series.Samples.Values, first[step], end[step], series.Budget);
                output.Set(step, _ordered.Quantile(quantiles[step]));
            }
        }
    }
}
