using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;

namespace Tsdb.Query.Caching;

/// <summary>Yields the series of a range query's result.</summary>
/// <param name="context">The query.</param>
/// <param name="grid">The steps of the result.</param>
/// <param name="evaluate">Returns the result, which the operator then owns. Called for the first series.</param>
internal sealed class ResultOperator(QueryContext context, StepGrid grid, Func<QueryResult> evaluate) : VectorOperator(context, grid)
{
    private QueryResult? _result;
    private int _next;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        _result ??= evaluate();
        if (_next == _result.Series.Count)
        {
            return false;
        }

        ResultSeries next = _result.Series[_next++];
        series.Labels.Set(next.Labels.Canonical);
        series.DropsName = false;
        next.Column.CopyTo(series.Column);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose() => _result?.Dispose();
}
