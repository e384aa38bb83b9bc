using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Mathematics;

/// <summary>An element-wise function, such as <c>abs</c>. Operates in place on the consumer's column.</summary>
internal sealed class MathOperator<TFunction>(QueryContext context, VectorOperator input) : InPlaceOperator(context, input)
    where TFunction : struct, IMathFunction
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
        foreach (ref double value in series.Column.LiveValues)
        {
            value = TFunction.Apply(value);
        }

        return true;
    }
}
