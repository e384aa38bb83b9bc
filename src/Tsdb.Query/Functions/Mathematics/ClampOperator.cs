using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Mathematics;

/// <summary><c>clamp</c>, <c>clamp_min</c> and <c>clamp_max</c>. Produces no value at steps where the minimum exceeds the maximum.</summary>
/// <remarks>A null bound is not applied.</remarks>
internal sealed class ClampOperator(QueryContext context, VectorOperator input, ScalarValues? min, ScalarValues? max) : InPlaceOperator(context, input)
{
    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        series.DropsName = true;
        series.Column.RemoveHistograms();
        Span<double> values = series.Column.Values;
        if (max is not null)
        {
            ReadOnlySpan<double> highest = max.Values;
            for (int step = 0; step < values.Length; step++)
            {
                values[step] = GoMin(highest[step], values[step]);
            }
        }

        if (min is not null)
        {
            ReadOnlySpan<double> lowest = min.Values;
            for (int step = 0; step < values.Length; step++)
            {
                values[step] = GoMax(lowest[step], values[step]);
            }
        }

        if (min is not null && max is not null)
        {
            RemoveCrossed(min.Values, max.Values, series.Column.Presence);
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        min?.Dispose();
        max?.Dispose();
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
