using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Analysis;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Parallel;
using Tsdb.Query.Samples;
using Tsdb.Query.Selectors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Plans selectors and subqueries, including the time window of each step.</summary>
internal sealed class SelectorPlanner
{
    private readonly QueryPlanner _planner;
    private readonly QueryContext _context;
    private readonly DurationEvaluator _durations;

    public SelectorPlanner(QueryPlanner planner)
    {
        _planner = planner;
        _context = planner.Context;
        _durations = new DurationEvaluator(planner.Context);
    }

    /// <summary>Plans an instant selector.</summary>
    public VectorOperator Instant(VectorSelector selector, StepGrid grid, SelectorYield yield)
    {
        WindowGrid windows = Windows(grid, selector.At, selector.Offset, _context.LookbackMs);
        return selector.Edges == RangeEdges.Smoothed && yield == SelectorYield.Values
            ? new SmoothedSelectorOperator(
                _context, selector.Matchers, windows with { Edges = RangeEdges.Smoothed, ReachNs = windows.LengthNs }, _context.PositionOf(selector.Span))
            : _context.Parallelism == 1 ? new InstantSelectorOperator(_context, selector.Matchers, windows, yield)
            : new ParallelOperator(
                _context, grid, SelectionOf(selector, windows), context => new InstantSelectorOperator(context, selector.Matchers, windows, yield));
    }

    /// <summary>Plans a range selector.</summary>
    public RangeSelectorOperator Range(MatrixSelector matrix, StepGrid grid) =>
        new(_context, matrix.Selector.Matchers, WindowsOf(matrix, grid));

    /// <summary>The selection of an instant selector.</summary>
    public SeriesSelection SelectionOf(VectorSelector selector, StepGrid grid) =>
        SelectionOf(selector, Windows(grid, selector.At, selector.Offset, _context.LookbackMs));

    /// <summary>The selection of a range selector.</summary>
    public SeriesSelection SelectionOf(MatrixSelector matrix, StepGrid grid)
    {
        WindowGrid windows = WindowsOf(matrix, grid);
        return SelectionOf(matrix.Selector, windows) with { ReachNs = 0, LatestOnly = false, WantsSummaries = windows.IsOneLongWindow };
    }

    /// <summary>Plans a subquery. Its own steps are multiples of its step in absolute time, from just after the first window's left edge.</summary>
    public SubqueryOperator Subquery(Subquery subquery, StepGrid grid)
    {
        long rangeMs = _durations.Positive(subquery.Range);
        long stepMs = subquery.Step is null ? _context.DefaultSubqueryStepMs : _durations.Positive(subquery.Step);
        WindowGrid windows = Windows(grid, subquery.At, subquery.Offset, rangeMs);
        long endMs = (windows.Fixed ?? grid.End).Ms - windows.OffsetMs;
        long beforeMs = (windows.Fixed ?? grid.Start).Ms - windows.OffsetMs - rangeMs;
        long firstMs = (FloorDivide(beforeMs, stepMs) + 1) * stepMs;
        long count = firstMs > endMs ? 0 : ((endMs - firstMs) / stepMs) + 1;
        if (count > int.MaxValue)
        {
            _context.Budget.Take(count, bytes: 0); // normally throws a clearer limit error; the throw below covers very high limits
            throw new QueryExecutionException(
                $"{_context.PositionOf(subquery.Span)}: the subquery has {count} steps; use a longer step or a shorter range.");
        }

        var innerGrid = new StepGrid(new QueryTime(firstMs), new QueryTime(stepMs), (int)count);
        return new SubqueryOperator(_context, InnerOf(subquery, innerGrid), windows);
    }

    /// <summary>Plans the info series of an <c>info</c> call, using the offset and <c>@</c> time of the argument's first selector.</summary>
    public InstantSelectorOperator InfoSeries(Expression argument, IReadOnlyList<LabelMatcher> matchers, StepGrid grid)
    {
        QueryTime? fixedTime = null;
        long offsetMs = 0;
        for (Expression? node = argument; node is not null; node = FirstWithSelector(node))
        {
            (AtModifier? at, Duration? offset) = node switch
            {
                VectorSelector selector => (selector.At, selector.Offset),
                Subquery subquery => (subquery.At, subquery.Offset),
                _ => (null, null),
            };
            WindowGrid shifted = Windows(grid, at, offset, 0);
            offsetMs = shifted.Fixed is null ? offsetMs + shifted.OffsetMs : shifted.OffsetMs;
            fixedTime = shifted.Fixed ?? fixedTime;
        }

        var windows = new WindowGrid(grid, fixedTime, offsetMs, Timestamps.FromMilliseconds(_context.LookbackMs));
        return new InstantSelectorOperator(_context, [.. _context.Scope?.Restrict(matchers) ?? matchers], windows, SelectorYield.InfoTimestamps);
    }

    private static Expression? FirstWithSelector(Expression node) => TreeWalk.Children(node)
        .FirstOrDefault(static child => TreeWalk.SelfAndDescendants(child).Any(static descendant => descendant is VectorSelector));

    private SeriesSelection SelectionOf(VectorSelector selector, WindowGrid windows) =>
        InstantSelectorOperator.SelectionOf(_context, selector.Matchers, windows);

    /// <summary>The window of each step of a range selector.</summary>
    public WindowGrid WindowsOf(MatrixSelector matrix, StepGrid grid)
    {
        WindowGrid windows = Windows(grid, matrix.Selector.At, matrix.Selector.Offset, _durations.Positive(matrix.Range));
        return windows with { Edges = matrix.Selector.Edges, ReachNs = Timestamps.FromMilliseconds(_context.LookbackMs) };
    }

    private VectorOperator InnerOf(Subquery subquery, StepGrid grid) =>
        grid.Count == 0 ? new EmptyOperator(_context, grid)
        : ExpressionKinds.Of(subquery.Inner) == ValueKind.Scalar ? new VectorOfScalarOperator(_context, _planner.Scalar(subquery.Inner, grid))
        : _planner.Subqueries?.Plan(_context, subquery.Inner, grid) ?? _planner.Vector(subquery.Inner, grid);

    private WindowGrid Windows(StepGrid grid, AtModifier? at, Duration? offset, long lengthMs)
    {
        QueryTime? fixedTime = at?.Point switch
        {
            null => null,
            AtPoint.Start => _context.QueryGrid.Start,
            AtPoint.End => _context.QueryEnd,
            _ => new QueryTime(at.TimestampMs),
        };
        return new WindowGrid(grid, fixedTime, _durations.Offset(offset), Timestamps.FromMilliseconds(lengthMs));
    }

    private static long FloorDivide(long dividend, long divisor)
    {
        long quotient = dividend / divisor;
        return dividend % divisor < 0 ? quotient - 1 : quotient;
    }
}
