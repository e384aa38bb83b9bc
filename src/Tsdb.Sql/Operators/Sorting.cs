using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Sql.Windows;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>The operators that return their input in another order.</summary>
internal static class Sorting
{
    /// <summary>Sorts rows. The caller takes at most a limit, so those beyond it may be missing.</summary>
    public static IEnumerable<RowBatch> Run(SortPlan plan, IEnumerable<RowBatch> input, int limit, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var columns = Projector.Extending(plan.Output, plan.Keys.Select(key => key.Value), memory, context);
        SortColumn[] keys = [.. plan.Keys.Select(columns.ColumnOf)];
        var top = new TopRows(keys, limit, columns.ColumnCount, memory, context.Budget);
        foreach (RowBatch batch in input)
        {
            top.Add(columns.Apply(batch));
        }

        RowBatch rows = top.Rows;
        RowOrder order = new RowOrder(rows.Count, memory, context.Budget).ThenBy(rows, keys);
        foreach (RowBatch batch in InOrder(columns.Select(rows, plan.Output), order, memory, context))
        {
            yield return batch;
        }
    }

    public static IEnumerable<RowBatch> Window(WindowPlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var columns = Projector.Extending(plan.Input.Output, WindowEvaluator.InputsOf(plan), memory, context);
        RowBatch rows = RowStore.Collect(input.Select(columns.Apply), columns.ColumnCount, memory);
        var window = new WindowEvaluator(plan, rows, columns, memory, context.Budget);
        var results = new RowBatch(rows.Count, [.. plan.Calls.Select(call => window.Compute(call, memory))]);
        int start = 0;
        foreach (RowBatch batch in InOrder(columns.Select(rows, plan.Input.Output), window.Order, memory, context))
        {
            yield return new RowBatch(batch.Count, [.. batch.Columns, .. results.Slice(start, batch.Count).Columns]);
            start += batch.Count;
        }
    }

    private static IEnumerable<RowBatch> InOrder(RowBatch rows, RowOrder order, BatchMemory memory, StatementContext context)
    {
        var picker = new Picker(memory);
        int batchRows = context.BatchRowsOf(rows.Columns.Length);
        for (int start = 0; start < order.Count; start += batchRows)
        {
            yield return picker.Pick(rows, order.Rows.Slice(start, Math.Min(batchRows, order.Count - start)));
        }
    }
}
