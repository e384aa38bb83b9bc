using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Calendar;

/// <summary><c>timestamp</c> of an expression other than a selector: the step time in seconds, at each step that has a value.</summary>
internal sealed class StepTimeOperator(QueryContext context, VectorOperator input) : SingleInputOperator(context, input)
{
    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        series.DropsName = true;
        series.Column.Histograms = null;
        for (int step = 0; step < Grid.Count; step++)
        {
            series.Column.Values[step] = Grid.TimeMs(step) / 1000.0;
        }

        return true;
    }
}
