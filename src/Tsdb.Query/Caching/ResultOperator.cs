using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;

namespace Tsdb.Query.Caching;

/// <summary>Yields the series of a range query's result.</summary>
/// <param name="context">The query.</param>
/// <param name="grid">The steps of the result.</param>
/// <param name="evaluate">Returns the result, which the operator then owns, or null if it is not available. Called for the first series.</param>
/// <param name="stream">Plans an operator with the same series, which is used without a result.</param>
internal sealed class ResultOperator(QueryContext context, StepGrid grid, Func<QueryResult?> evaluate, Func<VectorOperator> stream)
    : VectorOperator(context, grid)
{
    private QueryResult? _result;
    private VectorOperator? _streamed;
    private int _next;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        _result ??= _streamed is null ? evaluate() : null;
        if (_result is null)
        {
            return (_streamed ??= stream()).MoveNext(series);
        }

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
    public override void Dispose()
    {
        _result?.Dispose();
        _streamed?.Dispose();
    }
}
