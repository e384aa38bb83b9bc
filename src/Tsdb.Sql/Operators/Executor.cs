using System.Diagnostics;
using System.Runtime.CompilerServices;
using Tsdb.Sql.Joins;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>Runs a plan. Each operator is an iterator that pulls batches from its inputs, and releases its memory when it is disposed.</summary>
internal static class Executor
{
    public static IEnumerable<RowBatch> Run(Plan plan, StatementContext context)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        foreach (RowBatch batch in OperatorOf(plan, context))
        {
            context.Budget.ThrowIfStopped();
            yield return batch;
            RuntimeHelpers.EnsureSufficientExecutionStack(); // this may be another thread
        }
    }

    private static IEnumerable<RowBatch> OperatorOf(Plan plan, StatementContext context) => plan switch
    {
        SourcePlan source => source.Read(context),
        ValuesPlan values => Streaming.Values(values, context),
        FilterPlan filter => Streaming.Filter(filter, Run(filter.Input, context), context),
        ProjectPlan project => Streaming.Project(project, Run(project.Input, context), context),
        LimitPlan { Count: 0 } => [],
        LimitPlan { Input: SortPlan sort, Count: { } count } limit when count < int.MaxValue - limit.Offset =>
            Streaming.Limit(limit, Sorting.Run(sort, Run(sort.Input, context), (int)(limit.Offset + count), context)),
        LimitPlan limit => Streaming.Limit(limit, Run(limit.Input, context)),
        SortPlan sort => Sorting.Run(sort, Run(sort.Input, context), int.MaxValue, context),
        UnionPlan union => union.Branches.SelectMany(branch => Run(branch, context)),
        AggregatePlan aggregate => Grouping.Run(aggregate, Run(aggregate.Input, context), context),
        WindowPlan window => Sorting.Window(window, Run(window.Input, context), context),
        GapFillPlan gaps => GapFilling.Run(gaps, Run(gaps.Input, context), context),
        JoinPlan join => HashJoin.Run(join, Run(join.Left, context), Run(join.Right, context), context),
        _ => throw new UnreachableException(),
    };
}
