using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Sorting;

/// <summary><c>sort</c> and its variants. No effect in a range query, which is always ordered by labels.</summary>
internal sealed class SortOperator(QueryContext context, VectorOperator input, Comparison<EvaluatedSeries> order) : SingleInputOperator(context, input)
{
    private List<EvaluatedSeries>? _sorted;
    private int _next;

    /// <inheritdoc/>
    public override bool IsOrdered => true;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (Context.IsRangeQuery)
        {
            return Input.MoveNext(series);
        }

        if (_sorted is null)
        {
            _sorted = [];
            while (Input.MoveNext(series))
            {
                if (series.Column.Presence[0])
                {
                    _sorted.Add(series.Clone(Context.Columns));
                }
            }

            InterruptibleSort.Sort(_sorted, order, Context.Budget);
        }

        if (_next == _sorted.Count)
        {
            return false;
        }

        series.CopyFrom(_sorted[_next++]);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        _sorted?.ForEach(series => series.Return(Context.Columns));
    }
}
