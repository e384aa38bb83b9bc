using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Relabeling;

/// <summary><c>label_replace</c> and <c>label_join</c>: changes one label of every series.</summary>
internal sealed class RelabelOperator(QueryContext context, VectorOperator input, LabelRule rule) : SingleInputOperator(context, input)
{
    private readonly LabelPresence _results = new(context.Budget, input.Grid.Count); // detects duplicate series

    /// <inheritdoc/>
    public override bool MayRepeatLabels => true;

    /// <inheritdoc/>
    public override bool IsOrdered => Input.IsOrdered;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        if (rule.TryApply(series.Labels) && rule.SetsMetricName)
        {
            series.DropsName = false;
        }

        _results.AddOnce(series);
        return true;
    }
}
