using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Mathematics;

/// <summary><c>clamp</c>, <c>clamp_min</c> and <c>clamp_max</c>. Produces no value at steps where the minimum exceeds the maximum.</summary>
internal sealed class ClampOperator : VectorOperator
{
    private readonly VectorOperator _input;
    private readonly ScalarValues? _min;
    private readonly ScalarValues? _max;

    /// <summary>Takes ownership of the input and bounds. A null bound is not applied.</summary>
    public ClampOperator(QueryContext context, VectorOperator input, ScalarValues? min, ScalarValues? max)
        : base(context, input.Grid)
    {
        _input = input;
        _min = min;
        _max = max;
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _input.MayRepeatLabels;

    /// <inheritdoc/>
    public override bool IsOrdered => _input.IsOrdered;

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _input.NarrowLabels(wanted);

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_input.MoveNext(series))
        {
            return false;
        }

        series.DropsName = true;
        series.Column.RemoveHistograms();
        Span<double> values = series.Column.Values;
        if (_max is not null)
        {
            ReadOnlySpan<double> max = _max.Values;
            for (int step = 0; step < values.Length; step++)
            {
                values[step] = GoMin(max[step], values[step]);
            }
        }

        if (_min is not null)
        {
            ReadOnlySpan<double> min = _min.Values;
            for (int step = 0; step < values.Length; step++)
            {
                values[step] = GoMax(min[step], values[step]);
            }
        }

        if (_min is not null && _max is not null)
        {
            RemoveCrossed(_min.Values, _max.Values, series.Column.Presence);
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _input.Dispose();
        _min?.Dispose();
        _max?.Dispose();
    }

    // As in Go, a dominating infinity takes precedence over NaN.
    private static double GoMin(double left, double right) =>
        double.IsNegativeInfinity(left) || double.IsNegativeInfinity(right) ? double.NegativeInfinity : Math.Min(left, right);

    private static double GoMax(double left, double right) =>
        double.IsPositiveInfinity(left) || double.IsPositiveInfinity(right) ? double.PositiveInfinity : Math.Max(left, right);

    private static void RemoveCrossed(ReadOnlySpan<double> min, ReadOnlySpan<double> max, PresenceBitmap presence)
    {
        for (int step = 0; step < min.Length; step++)
        {
            if (max[step] < min[step])
            {
                presence.Unset(step);
            }
        }
    }
}
