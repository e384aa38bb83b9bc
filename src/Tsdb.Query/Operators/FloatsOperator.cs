using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Operators;

/// <summary>Keeps the floats of a vector and drops its histograms.</summary>
/// <param name="context">The query.</param>
/// <param name="input">The vector.</param>
/// <param name="note">The info annotation for dropped histograms, or null.</param>
/// <param name="position">The vector's position in the query.</param>
internal sealed class FloatsOperator(QueryContext context, VectorOperator input, string? note, string position) : InPlaceOperator(context, input)
{
    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        if (series.Column.Histograms is not null)
        {
            int count = series.Column.Presence.CountSet();
            series.Column.RemoveHistograms();
            if (note is not null && series.Column.Presence.CountSet() < count)
            {
                Context.Annotations.AddInfo(note, position);
            }
        }

        return true;
    }
}
