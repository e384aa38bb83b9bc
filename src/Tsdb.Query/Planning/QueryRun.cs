using Tsdb.Query.Analysis;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Explaining;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;
using Tsdb.Query.Selectors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>One evaluation of an expression: plans it, runs the plan, and builds a result of the matching kind.</summary>
internal sealed class QueryRun
{
    private readonly QueryContext _context;
    private readonly PlanRecorder? _recorder;
    private readonly QueryPlanner _planner;
    private readonly int _limit;
    private readonly TimeProvider _time;
    private readonly long _start;

    /// <summary>Creates a run.</summary>
    /// <param name="context">The query.</param>
    /// <param name="recorder">Records the plan; null unless the query is explained.</param>
    /// <param name="limit">The maximum number of series to return; 0 for no limit.</param>
    /// <param name="time">The clock of the statistics.</param>
    /// <param name="subqueries">The cache of subqueries; null to evaluate all their steps.</param>
    public QueryRun(QueryContext context, PlanRecorder? recorder, int limit, TimeProvider time, ISubqueryCache? subqueries = null)
    {
        _time = time;
        _start = time.GetTimestamp();
        _context = context;
        _recorder = recorder;
        _planner = new QueryPlanner(context, recorder) { Subqueries = subqueries };
        _limit = limit;
    }

    /// <summary>Evaluates the expression on the query's steps.</summary>
    public QueryResult Execute(Expression expression) => (ExpressionKinds.Of(expression), _context.IsRangeQuery) switch
    {
        (ValueKind.Scalar, false) => Scalar(expression),
        (ValueKind.Scalar, true) => Vector(new VectorOfScalarOperator(_context, _planner.Scalar(expression, _context.QueryGrid))),
        (ValueKind.Vector, _) => Vector(_planner.Vector(expression, _context.QueryGrid)),
        (ValueKind.Matrix, false) => Samples(expression),
        (ValueKind.String, false) => Text(expression),
        (ValueKind.Matrix, true) => throw NotForRange("range vector"),
        _ => throw NotForRange("string"),
    };

    private bool IsOnlyPlanned => _recorder is { IsMeasured: false };

    private static QueryExecutionException NotForRange(string kind) =>
        new($"invalid expression type \"{kind}\" for range query, must be Scalar or instant Vector");

    private QueryResult Vector(VectorOperator plan)
    {
        using (plan)
        {
            EndPlanning();
            QueryResultKind kind = _context.IsRangeQuery ? QueryResultKind.Matrix : QueryResultKind.Vector;
            var collector = new ResultCollector(_context);
            return Result(kind, IsOnlyPlanned ? [] : collector.Collect(plan), collector.Columns);
        }
    }

    private QueryResult Samples(Expression expression)
    {
        using RangeOperator plan = _planner.Range(expression, _context.QueryGrid);
        EndPlanning();
        return Result(QueryResultKind.Matrix, IsOnlyPlanned ? [] : new ResultCollector(_context).CollectSamples(plan));
    }

    private QueryResult Scalar(Expression expression)
    {
        using ScalarOperator plan = _planner.Scalar(expression, _context.QueryGrid);
        EndPlanning();
        Span<double> value = [double.NaN]; // stays NaN if the query is only planned
        if (!IsOnlyPlanned)
        {
            plan.Evaluate(value);
        }

        CloseStatistics();
        return new QueryResult(QueryResultKind.Scalar, _context.QueryGrid, [], _context) { Scalar = value[0], Plan = _recorder?.Root };
    }

    private QueryResult Text(Expression expression) =>
        new(QueryResultKind.String, _context.QueryGrid, [], _context) { Text = Parentheses.TextOf(expression), Plan = _recorder?.Root };

    /// <summary>Builds the result from sorted series, applying the limit.</summary>
    public QueryResult Result(QueryResultKind kind, List<ResultSeries> series, KeptColumns? columns = null)
    {
        CloseStatistics();
        bool isTruncated = _limit > 0 && series.Count > _limit;
        if (isTruncated)
        {
            series.RemoveRange(_limit, series.Count - _limit);
        }

        return new QueryResult(kind, _context.QueryGrid, series, _context)
        {
            Columns = columns,
            IsTruncated = isTruncated,
            Plan = _recorder?.Root,
        };
    }

    private void EndPlanning() => _context.Statistics.PlanningTime = _time.GetElapsedTime(_start);

    private void CloseStatistics()
    {
        _context.Statistics.PeakBytes = _context.Budget.PeakBytes;
        _context.Statistics.PeakSamples = _context.Budget.PeakSamples;
    }
}
