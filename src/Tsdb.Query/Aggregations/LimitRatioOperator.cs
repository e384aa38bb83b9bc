using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;

namespace Tsdb.Query.Aggregations;

/// <summary><c>limit_ratio</c>: a fraction of the series, chosen by label hash. A negative ratio chooses the complement.</summary>
/// <remarks>The position is used in warnings.</remarks>
internal sealed class LimitRatioOperator(QueryContext context, VectorOperator input, ScalarValues parameter, string position)
    : SingleInputOperator(context, input)
{
    private bool _isChecked;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        CheckRatios();
        if (!Input.MoveNext(series))
        {
            return false;
        }

        double fraction = LabelHash.UnitOf(series.Labels.Span);
        ReadOnlySpan<double> ratios = parameter.Values;
        PresenceBitmap presence = series.Column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            double ratio = Math.Clamp(ratios[step], -1, 1);
            bool isChosen = ratio >= 0 ? fraction < ratio : fraction >= 1 + ratio;
            if (!isChosen)
            {
                presence.Unset(step);
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        parameter.Dispose();
    }

    private void CheckRatios()
    {
        if (_isChecked)
        {
            return;
        }

        _isChecked = true;
        foreach (double ratio in parameter.Values)
        {
            if (double.IsNaN(ratio))
            {
                throw new QueryExecutionException("Ratio value is NaN");
            }

            if (Math.Abs(ratio) > 1)
            {
                string text = $"ratio value should be between -1 and 1, got {PrometheusNumber.ToText(ratio)}, capping to {Math.Sign(ratio)}";
                Context.Annotations.Warn(text, position);
            }
        }
    }
}
