using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>Merges the parts of series that have the same label set, for consumers that need whole series.</summary>
internal sealed class JoinPartsOperator : VectorOperator
{
    private readonly VectorOperator _input;
    private readonly LabelTable<EvaluatedSeries> _series;
    private int _next = -1;

    /// <summary>Creates the operator over an input it owns.</summary>
    public JoinPartsOperator(QueryContext context, VectorOperator input)
        : base(context, input.Grid)
    {
        _input = input;
        _series = new LabelTable<EvaluatedSeries>(context.Budget, bytesPerValue: 0);
    }

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (_next < 0)
        {
            ReadAll(series);
            _next = 0;
        }

        if (_next == _series.Count)
        {
            return false;
        }

        series.CopyFrom(_series.ValueAt(_next++));
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _input.Dispose();
        for (int i = 0; i < _series.Count; i++)
        {
            _series.ValueAt(i).Return(Context.Columns);
        }
    }

    private void ReadAll(EvaluatedSeries scratch)
    {
        while (_input.MoveNext(scratch))
        {
            int index = _series.IndexOf(scratch.Labels.Span);
            if (index < 0)
            {
                _series.Add(scratch.Labels.Span, scratch.Clone(Context.Columns));
                continue;
            }

            SeriesConflict.ThrowIfOverlapping(_series.ValueAt(index).Column.Presence, scratch.Column.Presence);
            _series.ValueAt(index).Column.Overlay(scratch.Column);
        }
    }
}
