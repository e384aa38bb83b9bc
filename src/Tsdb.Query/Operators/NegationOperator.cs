using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>Unary minus of a vector. Operates in place on the consumer's column.</summary>
internal sealed class NegationOperator : VectorOperator
{
    private readonly VectorOperator _input;

    /// <summary>Creates the operator over an input it owns.</summary>
    public NegationOperator(QueryContext context, VectorOperator input)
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
        foreach (ref double value in series.Column.Values)
        {
            value = -value;
        }

        if (series.Column.Histograms is { } histograms)
        {
            series.Column.Histograms = Array.ConvertAll(
                histograms, static histogram => histogram is null ? null : HistogramArithmetic.Multiply(histogram, -1));
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose() => _input.Dispose();
}
