using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.BinaryOperators;

/// <summary>A binary operator between each series of a vector and a scalar. Operates in place on the consumer's column.</summary>
internal sealed class VectorScalarOperator(
    QueryContext context, VectorOperator input, ScalarValues scalar, HistogramKernel kernel, bool isScalarLeft, bool dropsName)
    : InPlaceOperator(context, input)
{
    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        series.DropsName |= dropsName;
        var vector = new OperandValues(series.Column);
        var number = new OperandValues(scalar.Values, null);
        kernel.Apply(isScalarLeft ? number : vector, isScalarLeft ? vector : number, series.Column);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        scalar.Dispose();
    }
}
