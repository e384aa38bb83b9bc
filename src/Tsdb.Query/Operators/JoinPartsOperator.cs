using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>Merges the parts of series that have the same label set, for consumers that need whole series.</summary>
internal sealed class JoinPartsOperator(QueryContext context, VectorOperator input) : CollectingOperator(context, input)
{
    /// <inheritdoc/>
    protected override void Collect(EvaluatedSeries scratch)
    {
        while (Input.MoveNext(scratch))
        {
            int index = Collected.IndexOf(scratch.Labels.Span);
            if (index < 0)
            {
                Collected.Add(scratch.Labels.Span, scratch.Clone(Context.Columns));
                continue;
            }

            SeriesConflict.ThrowIfOverlapping(Collected.ValueAt(index).Column.Presence, scratch.Column.Presence);
            Collected.ValueAt(index).Column.Overlay(scratch.Column);
        }
    }
}
