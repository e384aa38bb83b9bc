using System.Diagnostics;
using System.Runtime.CompilerServices;
using Tsdb.Sql.Joins;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Sql.Windows;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>Runs a plan. Each operator is an iterator that pulls batches from its inputs, and releases its memory when it is disposed.</summary>
internal static class Executor
{
    public static IEnumerable<RowBatch> Run(Plan plan, StatementContext context)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        foreach (RowBatch batch in plan.Fallback is { } fallback ? HoldOrStream(plan, fallback, context) : OperatorOf(plan, context, allowance: null))
        {
            context.Budget.ThrowIfStopped();
            yield return batch;
            RuntimeHelpers.EnsureSufficientExecutionStack(); // this may be another thread
        }
    }

    // An operator holds its whole input before it returns a row, so nothing was returned when that turns out too large.
    private static IEnumerable<RowBatch> HoldOrStream(Plan plan, Fallback fallback, StatementContext context)
    {
        IEnumerator<RowBatch> batches = OperatorOf(plan, context, new Allowance(fallback.AfterBytes)).GetEnumerator();
        try
        {
            bool hasBatch;
            try
            {
                hasBatch = batches.MoveNext();
            }
            catch (AllowanceException)
            {
                batches.Dispose();
                batches = Run(fallback.Plan, context).GetEnumerator();
                hasBatch = batches.MoveNext();
            }

            for (; hasBatch; hasBatch = batches.MoveNext())
            {
                yield return batches.Current;
            }
        }
        finally
        {
            batches.Dispose();
        }
    }

    private static IEnumerable<RowBatch> Held(Plan input, StatementContext context, Allowance? allowance)
    {
        foreach (RowBatch batch in Run(input, context))
        {
            allowance?.Take(batch.Columns.Sum(column => column.SizeBytes));
            yield return batch;
        }
    }

    private static IEnumerable<RowBatch> OperatorOf(Plan plan, StatementContext context, Allowance? allowance) => plan switch
    {
        SourcePlan source => source.Read(context),
        ValuesPlan values => Streaming.Values(values, context),
        FilterPlan filter => Streaming.Filter(filter, Run(filter.Input, context), context),
        ProjectPlan project => Streaming.Project(project, Run(project.Input, context), context),
        LimitPlan { Count: 0 } => [],
        LimitPlan { Input: SortPlan sort, Count: { } count } limit when count < int.MaxValue - limit.Offset =>
            Streaming.Limit(limit, Sorting.Run(sort, Run(sort.Input, context), (int)(limit.Offset + count), context)),
        LimitPlan limit => Streaming.Limit(limit, Run(limit.Input, context)),
        SortPlan sort => Sorting.Run(sort, Held(sort.Input, context, allowance), int.MaxValue, context),
        UnionPlan union => union.Branches.SelectMany(branch => Run(branch, context)),
        AggregatePlan aggregate => Grouping.Run(aggregate, Run(aggregate.Input, context), context),
        WindowPlan { IsStreamed: true } window => StreamedWindow.Run(window, Run(window.Input, context), context),
        WindowPlan window => Windowing.Run(window, Held(window.Input, context, allowance), context),
        TransformPlan transform => transform.Read(Run(transform.Input, context), context),
        GapFillPlan gaps => GapFilling.Run(gaps, Run(gaps.Input, context), context),
        JoinPlan { IsStreamed: true } join => AsOfMerge.Run(join, Run(join.Left, context), Run(join.Right, context), context),
        JoinPlan join => HashJoin.Run(join, Run(join.Left, context), Held(join.Right, context, allowance), context),
        _ => throw new UnreachableException(),
    };
}
