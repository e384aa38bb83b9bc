using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Aggregations;

/// <summary><c>limitk</c>: at each step, the first k series of each group in input order.</summary>
internal sealed class LimitKOperator(QueryContext context, VectorOperator input, LabelProjection grouping, ScalarValues k)
    : SingleInputOperator(context, input)
{
    private readonly LabelTable<int[]> _counts = new(context.Budget, (long)input.Grid.Count * sizeof(int)); // series kept so far at each step, by group
    private readonly LabelBuffer _key = new();
    private long[]? _limits; // k of each step

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        _limits ??= SeriesCount.OfEach(k.Values);
        if (!Input.MoveNext(series))
        {
            return false;
        }

        grouping.Project(series.Labels.Span, _key);
        if (!_counts.TryGet(_key.Span, out int[]? counts))
        {
            counts = new int[Grid.Count];
            _counts.Add(_key.Span, counts);
        }

        PresenceBitmap presence = series.Column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (counts[step] < _limits[step])
            {
                counts[step]++;
            }
            else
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
        k.Dispose();
    }
}
