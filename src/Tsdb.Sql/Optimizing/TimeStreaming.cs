using System.Runtime.CompilerServices;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Windows;

namespace Tsdb.Sql.Optimizing;

/// <summary>Gives a <see cref="Fallback"/> to as-of joins and windows whose order is the time of their scans, and to a sort by that time.</summary>
/// <param name="heldBytes">The most that such a node may hold of its input instead.</param>
internal sealed class TimeStreaming(long heldBytes)
{
    private const long MaxHeldBytes = 64 << 20;
    private const long MaxDividedBytes = 256 << 20; // only the held rows of a window are computed on all workers

    public Plan Apply(Plan plan)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        Plan? streamed = plan switch
        {
            WindowPlan window => Stream(window),
            JoinPlan join => Stream(join),
            SortPlan { Keys: [var key] } sort => Sorted(sort.Input, key.Value, key.IsDescending),
            _ => null,
        };
        long maxBytes = plan is WindowPlan { PartitionBy.Count: > 0 } ? MaxDividedBytes : MaxHeldBytes;
        return plan.MapInputs(Apply) with { Fallback = streamed is null ? null : new Fallback(streamed, Math.Min(heldBytes, maxBytes)) };
    }

    private static WindowPlan? Stream(WindowPlan window)
    {
        if (window.OrderBy is not [var key, ..] || WindowReach.Of(window) is null || Sorted(window.Input, key.Value, key.IsDescending) is not { } input)
        {
            return null;
        }

        return window with { Input = input, IsStreamed = true };
    }

    private static JoinPlan? Stream(JoinPlan join)
    {
        if (join.AsOf is not { } asOf || Sorted(join.Left, asOf.Left, LooksAhead(asOf)) is not { } left)
        {
            return null;
        }

        return Sorted(join.Right, asOf.Right, LooksAhead(asOf)) is { } right ? join with { Left = left, Right = right, IsStreamed = true } : null;
    }

    // A join with the next row is one with the previous row, when time runs backward.
    private static bool LooksAhead(Compare asOf) => asOf.Operator is Comparator.Less or Comparator.LessOrEqual;

    // Returns a plan that streams the same rows in the order of a time; null if there is none.
    private static Plan? Sorted(Plan plan, Expr time, bool isDescending)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (ColumnOf(time) is not { } column)
        {
            return null;
        }

        switch (plan)
        {
            case ScanPlan { Edges: [] } scan when column.IsTime() && scan.Columns.Contains(column):
                TimeOrdering order = scan.Order ?? new TimeOrdering(isDescending);
                return order.IsDescending == isDescending ? scan with { Order = order } : null;
            case FilterPlan filter:
                return Sorted(filter.Input, column, isDescending) is { } filtered ? filter with { Input = filtered } : null;
            case ProjectPlan project when project.Items.FirstOrDefault(item => item.Column == column) is { } item:
                return Sorted(project.Input, item.Value, isDescending) is { } projected ? project with { Input = projected } : null;
            case WindowPlan { OrderBy: [var key, ..] } window when ColumnOf(key.Value) == column && key.IsDescending == isDescending:
                return WindowReach.Of(window) is { KeepsOrder: true } ? Stream(window) : null;
            case JoinPlan { AsOf: { } asOf } join when ColumnOf(asOf.Left) == column && LooksAhead(asOf) == isDescending:
                return Stream(join);
            default:
                return null;
        }
    }

    private static ColumnRef? ColumnOf(Expr time) => time.WithoutZone() as ColumnRef;
}
