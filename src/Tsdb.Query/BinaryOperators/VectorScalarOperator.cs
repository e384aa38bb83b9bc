using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.BinaryOperators;

/// <summary>A binary operator between each series of a vector and a scalar. Operates in place on the consumer's column.</summary>
internal sealed class VectorScalarOperator : VectorOperator
{
    private readonly VectorOperator _vector;
    private readonly ScalarValues _scalar;
    private readonly HistogramKernel _kernel;
    private readonly bool _isScalarLeft;
    private readonly bool _dropsName;

    /// <summary>Creates the operator; it owns both operands.</summary>
    public VectorScalarOperator(
        QueryContext context, VectorOperator vector, ScalarValues scalar, HistogramKernel kernel, bool isScalarLeft, bool dropsName)
        : base(context, vector.Grid)
    {
        _vector = vector;
        _scalar = scalar;
        _kernel = kernel;
        _isScalarLeft = isScalarLeft;
        _dropsName = dropsName;
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _vector.MayRepeatLabels;

    /// <inheritdoc/>
    public override bool IsOrdered => _vector.IsOrdered;

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _vector.NarrowLabels(wanted);

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_vector.MoveNext(series))
        {
            return false;
        }

        series.DropsName |= _dropsName;
        var vector = new OperandValues(series.Column);
        var scalar = new OperandValues(_scalar.Values, null);
        _kernel.Apply(_isScalarLeft ? scalar : vector, _isScalarLeft ? vector : scalar, series.Column);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _vector.Dispose();
        _scalar.Dispose();
    }
}
