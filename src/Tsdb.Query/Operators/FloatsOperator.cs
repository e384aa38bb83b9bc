using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>Keeps the floats of a vector and drops its histograms.</summary>
internal sealed class FloatsOperator : VectorOperator
{
    private readonly VectorOperator _input;
    private readonly string? _note;
    private readonly string _position;

    /// <summary>Creates the operator over an input it owns.</summary>
    /// <param name="context">The query.</param>
    /// <param name="input">The vector.</param>
    /// <param name="note">The info annotation for dropped histograms, or null.</param>
    /// <param name="position">The vector's position in the query.</param>
    public FloatsOperator(QueryContext context, VectorOperator input, string? note, string position)
        : base(context, input.Grid)
    {
        _input = input;
        _note = note;
        _position = position;
    }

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

        if (series.Column.Histograms is not null)
        {
            int count = series.Column.Presence.CountSet();
            series.Column.RemoveHistograms();
            if (_note is not null && series.Column.Presence.CountSet() < count)
            {
                Context.Annotations.AddInfo(_note, _position);
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose() => _input.Dispose();
}
