using System.Runtime.CompilerServices;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Spans;

namespace Tsdb.Sql.Optimizing;

/// <summary>Tells each scan what the nodes above it need: an order, only the ends of series, or only aggregates.</summary>
internal static class Shortcuts
{
    private const int MaxRows = int.MaxValue / 2;

    public static Plan Apply(Plan plan)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (plan is LimitPlan { Input: SortPlan top, Count: > 0 and < MaxRows, Offset: < MaxRows } limit)
        {
            return limit with { Input = Order(top with { Input = Apply(top.Input) }, (int)(limit.Offset + limit.Count)) };
        }

        return plan.MapInputs(Apply) switch
        {
            SortPlan sort => Order(sort, int.MaxValue),
            AggregatePlan aggregate when ScanPath.Below(aggregate) is { } path => AggregateShortcuts.Apply(aggregate, path),
            AggregatePlan { Input: SpanPlan spans } aggregate when ScanPath.Below(spans) is { } path => AggregateShortcuts.Apply(aggregate, spans, path),
            WindowPlan window when ScanPath.Below(window) is { } path => path.With(path.Scan with { IsDrained = true }),
            FilterPlan { Input: WindowPlan window } filter => filter with { Input = Rank(window, filter.Condition) },
            FilterPlan filter when ScanPath.Below(filter) is { } path && path.Resolve(filter.Condition).NeedsField() =>
                path.With(path.Scan with { NullRows = NullRows.None }),
            var other => other,
        };
    }

    private static Plan Order(SortPlan sort, int limit)
    {
        if (ScanPath.Below(sort) is not { } path)
        {
            return sort;
        }

        if (sort.Keys is [var key] && path.Resolve(key.Value).IsTime())
        {
            return path.With(path.Scan with { Order = new TimeOrdering(key.IsDescending, path.HasFilter ? int.MaxValue : limit) }).Input;
        }

        return limit == int.MaxValue ? path.With(path.Scan with { IsDrained = true })
            : path.EdgeOf(sort.Keys, limit) is { } edge ? path.With(path.Scan with { Edges = [edge] })
            : TopPushDown.Apply(sort, path);
    }

    // The first rows of a partition of whole series are among the first of each.
    private static UnaryPlan Rank(WindowPlan window, Expr condition)
    {
        if (window.Calls is not [{ Call.Name: "row_number" or "rank" or "dense_rank", Column: var rank }] || ScanPath.Below(window) is not { } path
            || !window.PartitionBy.All(key => path.Resolve(key).ReadsOnlyTags()))
        {
            return window;
        }

        double count = condition.Conjuncts().Min(part => MaxOf(rank, part));
        return count is >= 1 and < MaxRows && path.EdgeOf(window.OrderBy, (int)count) is { } edge ? path.With(path.Scan with { Edges = [edge] }) : window;
    }

    private static double MaxOf(ColumnRef column, Expr condition) =>
        condition is Compare { Operator: Comparator.Equal or Comparator.Less or Comparator.LessOrEqual, Right: Constant { Value.IsNumber: true } bound } test
        && test.Left == column
            ? bound.Value.AsDouble()
            : double.PositiveInfinity;
}
