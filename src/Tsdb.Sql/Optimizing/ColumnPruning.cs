using System.Runtime.CompilerServices;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Spans;

namespace Tsdb.Sql.Optimizing;

/// <summary>Removes the columns that nothing reads, with the work of computing them.</summary>
internal static class ColumnPruning
{
    /// <summary>Returns a plan with exactly these of its columns, in this order.</summary>
    public static Plan Exactly(Plan plan, IReadOnlyList<ColumnRef> columns)
    {
        Plan pruned = AtLeast(plan, [.. columns]);
        return pruned.Output.SequenceEqual(columns) ? pruned : new ProjectPlan(pruned, [.. columns.Select(column => new Projection(column, column))]);
    }

    // Columns are unique within a query, so the set may also hold those of other nodes.
    private static Plan AtLeast(Plan plan, HashSet<ColumnRef> needed)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (plan is UnionPlan union)
        {
            return new UnionPlan(
                [.. union.Columns.Where(needed.Contains)],
                [.. union.Branches.Select(branch => Exactly(branch, [.. branch.Output.Where((_, i) => needed.Contains(union.Columns[i]))]))]);
        }

        plan = plan switch
        {
            ScanPlan scan => scan with { Columns = [.. scan.Columns.Where(needed.Contains)] },
            ProjectPlan project => project with { Items = [.. project.Items.Where(item => needed.Contains(item.Column))] },
            AggregatePlan aggregate => aggregate with { Aggregates = [.. aggregate.Aggregates.Where(item => needed.Contains(item.Column))] },
            GapFillPlan gaps => gaps with { Fills = [.. gaps.Fills.Where(fill => needed.Contains(fill.Column))] },
            WindowPlan window => window with { Calls = [.. window.Calls.Where(call => needed.Contains(call.Column))] },
            _ => plan,
        };
        if (plan is WindowPlan { Calls: [] } unused)
        {
            return AtLeast(unused.Input, needed);
        }

        needed.UnionWith(ExpressionsOf(plan).SelectMany(expression => expression.Columns()));
        return plan.MapInputs(input => AtLeast(input, needed));
    }

    /// <summary>Returns what a node evaluates for the rows of its inputs.</summary>
    public static IEnumerable<Expr> ExpressionsOf(Plan plan) => plan switch
    {
        FilterPlan filter => [filter.Condition],
        ProjectPlan project => project.Items.Select(item => item.Value),
        AggregatePlan aggregate => [.. aggregate.Keys.Select(key => key.Value), .. aggregate.Aggregates.SelectMany(item => item.Call.Inputs)],
        GapFillPlan gaps => [gaps.Time, .. gaps.Keys, .. gaps.Fills.Select(fill => fill.Source)],
        WindowPlan window => [.. window.PartitionBy, .. window.OrderBy.Select(key => key.Value), .. window.Calls.SelectMany(call => call.Call.Inputs)],
        SpanPlan spans => spans.Expressions,
        SortPlan sort => sort.Keys.Select(key => key.Value),
        JoinPlan join => new[] { join.Condition, join.AsOf }.OfType<Expr>(),
        _ => [],
    };
}
