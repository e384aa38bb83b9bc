using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Relabeling;

/// <summary><c>label_replace</c> and <c>label_join</c>: changes one label of every series.</summary>
internal sealed class RelabelOperator : VectorOperator
{
    private readonly VectorOperator _input;
    private readonly LabelRule _rule;
    private readonly LabelPresence _results; // detects duplicate series

    /// <summary>Creates the operator over an input it owns.</summary>
    public RelabelOperator(QueryContext context, VectorOperator input, LabelRule rule)
        : base(context, input.Grid)
    {
        _input = input;
        _rule = rule;
        _results = new LabelPresence(context.Budget, Grid.Count);
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => true;

    /// <inheritdoc/>
    public override bool IsOrdered => _input.IsOrdered;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_input.MoveNext(series))
        {
            return false;
        }

        if (_rule.TryApply(series.Labels) && _rule.SetsMetricName)
        {
            series.DropsName = false;
        }

        _results.AddOnce(series);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose() => _input.Dispose();
}
