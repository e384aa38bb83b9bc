using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Calendar;

/// <summary><c>timestamp</c> of an expression other than a selector: the step time in seconds, at each step that has a value.</summary>
internal sealed class StepTimeOperator : VectorOperator
{
    private readonly VectorOperator _input;

    /// <summary>Creates the operator over an input it owns.</summary>
    public StepTimeOperator(QueryContext context, VectorOperator input)
        : base(context, input.Grid) => _input = input;

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _input.MayRepeatLabels;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_input.MoveNext(series))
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

    /// <inheritdoc/>
    public override void Dispose() => _input.Dispose();
}
