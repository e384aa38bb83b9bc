using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Mathematics;

/// <summary><c>round</c>: the nearest multiple of a scalar, ties upward.</summary>
internal sealed class RoundOperator(QueryContext context, VectorOperator input, ScalarValues toNearest) : InPlaceOperator(context, input)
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
        ReadOnlySpan<double> multiples = toNearest.Values;
        for (int step = 0; step < values.Length; step++)
        {
            // Multiplying by the inverse is more accurate than dividing: 10 is exactly representable, but 0.1 is not.
            double inverse = 1 / multiples[step];
            values[step] = Math.Floor((values[step] * inverse) + 0.5) / inverse;
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        toNearest.Dispose();
    }
}
