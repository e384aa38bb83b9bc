using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Mathematics;

/// <summary>An element-wise function, such as <c>abs</c>. Operates in place on the consumer's column.</summary>
internal sealed class MathOperator<TFunction> : VectorOperator
    where TFunction : struct, IMathFunction
{
    private readonly VectorOperator _input;

    /// <summary>Creates the operator over an input it owns.</summary>
    public MathOperator(QueryContext context, VectorOperator input)
        : base(context, input.Grid) => _input = input;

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
        foreach (ref double value in series.Column.Values)
        {
            value = TFunction.Apply(value);
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose() => _input.Dispose();
}
