using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>Merges the parts of series that have the same label set, for consumers that need whole series.</summary>
internal sealed class JoinPartsOperator(QueryContext context, VectorOperator input) : SingleInputOperator(context, input)
{
    private const int BytesPerSeries = 64; // without its labels and values

    private readonly LabelTable<(bool DropsName, KeptColumn Column)> _series = new(context.Budget, BytesPerSeries);
    private readonly HeldColumns _columns = new(context.Columns);
    private int _next = -1;

    /// <inheritdoc/>
    public override bool MayRepeatLabels => false;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (_next < 0)
        {
            Collect(series);
            _next = 0;
        }

        if (_next == _series.Count)
        {
            return false;
        }

        series.Labels.Set(_series.LabelsAt(_next));
        (series.DropsName, KeptColumn column) = _series.ValueAt(_next++);
        column.CopyTo(series.Column);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        _columns.Dispose();
    }

    private void Collect(EvaluatedSeries scratch)
    {
        while (Input.MoveNext(scratch))
        {
            int index = _series.IndexOf(scratch.Labels.Span);
            if (index < 0)
            {
                _series.Add(scratch.Labels.Span, (scratch.DropsName, _columns.Add(scratch.Column, otherBytes: 0)));
                continue;
            }

            ref KeptColumn column = ref _series.ValueAt(index).Column;
            SeriesConflict.ThrowIfOverlapping(column.Presence, scratch.Column.Presence);
            column = _columns.Merge(column, scratch.Column);
        }
    }
}
