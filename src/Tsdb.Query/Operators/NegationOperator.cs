using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Operators;

/// <summary>Unary minus of a vector. Operates in place on the consumer's column.</summary>
internal sealed class NegationOperator(QueryContext context, VectorOperator input) : InPlaceOperator(context, input)
{
    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        series.DropsName = true;
        foreach (ref double value in series.Column.LiveValues)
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
}
