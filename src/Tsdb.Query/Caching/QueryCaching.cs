using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Query.Analysis;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Operators;
using Tsdb.Query.Planning;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Caching;

/// <summary>One query's use of the result cache, for its own steps and for those of its subqueries.</summary>
/// <param name="Cache">The results of earlier queries over the same source.</param>
/// <param name="Changes">The changes of the source.</param>
/// <param name="Query">The whole query.</param>
/// <param name="NewBudget">Opens a budget with the query's limits, for the evaluation of some steps.</param>
/// <param name="Time">The clock of the statistics.</param>
internal sealed record QueryCaching(ResultCache Cache, ISourceChanges Changes, Expression Query, Func<QueryBudget> NewBudget, TimeProvider Time)
    : ISubqueryCache
{
    /// <summary>The mark of the changes that the query may miss. Its read point must be taken afterward.</summary>
    public long Mark { get; } = Changes.Mark();

    /// <summary>Returns false if a query has no use for the cache. Such a one takes no mark, after which every write would be recorded.</summary>
    public static bool Suits(Expression query, StepGrid grid) => IsCacheable(grid) || TreeWalk.SelfAndDescendants(query).Any(node => node is Subquery);

    /// <summary>Returns the result of the query.</summary>
    /// <param name="context">The query's context.</param>
    /// <param name="limit">The maximum number of series to return; 0 for no limit.</param>
    public QueryResult Execute(QueryContext context, int limit) => IsCacheable(context.QueryGrid)
        ? new CachedRun(this, context, CacheKey.Of(context), limit).Execute(Query)
        : Evaluate(context, Query, limit);

    /// <summary>Evaluates all steps of an expression. Its subqueries may still be cached.</summary>
    public QueryResult Evaluate(QueryContext context, Expression expression, int limit) =>
        new QueryRun(context, recorder: null, limit, Time, this).Execute(expression);

    /// <summary>Runs a part of the query as a range query with its own steps and budget.</summary>
    public QueryResult OnSteps(QueryContext context, StepGrid grid, Func<QueryContext, QueryResult> run)
    {
        QueryBudget budget = NewBudget();
        QueryContext part = context with { QueryGrid = grid, QueryEnd = grid.End, IsRangeQuery = true, Budget = budget, Columns = new ColumnPool(budget) };
        try
        {
            return run(part);
        }
        catch
        {
            part.Columns.Clear();
            budget.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    /// <remarks>Only aggregated series are cached. Others are streamed, because all of them together may not fit in memory.</remarks>
    public VectorOperator? Plan(QueryContext context, Expression inner, StepGrid grid) =>
        IsCacheable(grid) && IsAggregated(inner) && StepReach.IsIndependentOfQuery(inner) && !TreeWalk.SelfAndDescendants(Query).Any(UsesSeriesOrder)
            ? new ResultOperator(context, grid, () => TryExecuteSubquery(context, inner, grid), () => new QueryPlanner(context, null).Vector(inner, grid))
            : null;

    private static bool IsCacheable(StepGrid grid) => grid is { Count: > 2, Start.FractionNs: 0, Step.FractionNs: 0 };

    private static bool IsAggregated(Expression node) => node is Aggregate { Operator: not AggregateOperator.LimitRatio }
        || (node is not VectorSelector && TreeWalk.Children(node).All(IsAggregated));

    // A cached subquery yields its series in another order than a streamed one.
    private static bool UsesSeriesOrder(Expression node) =>
        node is Aggregate { Operator: AggregateOperator.TopK or AggregateOperator.BottomK or AggregateOperator.LimitK }
        || (node is Call call && FunctionTable.Of(call).Name.StartsWith("sort", StringComparison.Ordinal));

    private QueryResult? TryExecuteSubquery(QueryContext outer, Expression inner, StepGrid grid)
    {
        QueryContext own = outer with { Statistics = new QueryStatistics(), Annotations = new AnnotationCollector() };
        try
        {
            QueryResult result = OnSteps(own, grid, part => new CachedRun(this, part, CacheKey.Of(part, inner.Span), limit: 0).Execute(inner));
            outer.Statistics.MoveFrom(own.Statistics);
            outer.Annotations.MoveFrom(own.Annotations);
            return result;
        }
        catch (LimitExceededException)
        {
            return null; // a whole result may exceed limits that streaming does not
        }
    }
}
