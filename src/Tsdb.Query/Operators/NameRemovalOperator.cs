using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>Removes the metric name immediately from series that drop it, when delayed name removal is disabled.</summary>
/// <param name="context">The query.</param>
/// <param name="input">The series.</param>
/// <param name="mayCollide">True when series may differ in their names alone.</param>
internal sealed class NameRemovalOperator(QueryContext context, VectorOperator input, bool mayCollide) : SingleInputOperator(context, input)
{
    private readonly LabelBuffer _labels = new();
    private readonly LabelPresence? _seen = mayCollide ? new LabelPresence(context.Budget, input.Grid.Count) : null; // detects duplicate series
    private bool _isNameIgnored; // by the consumer, except in the annotations of histograms

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _seen is not null || Input.MayRepeatLabels;

    /// <inheritdoc/>
    public override bool IsOrdered => Input.IsOrdered;

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted)
    {
        if (_seen is null)
        {
            Input.NarrowLabels(wanted);
            _isNameIgnored = wanted.KeptNames is { } names && !Array.Exists(names, static name => MetricName.IsRemoved(name));
        }
    }

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        if (series.DropsName && !(_isNameIgnored && series.Column.Histograms is null))
        {
            if (Context.RejectsTypeLabels && MetricName.HasTypeOrUnit(series.Labels.Span))
            {
                throw new TypeLabelsException();
            }

            MetricName.Remove(series.Labels.Span, _labels);
            series.Labels.Set(_labels.Span);
            _seen?.AddOnce(series);
        }

        series.DropsName = false;
        return true;
    }
}
