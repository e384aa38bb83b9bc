using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>The sort operator, also for a top N.</summary>
internal static class Sorting
{
    /// <summary>Sorts rows. The caller takes at most a limit, so those beyond it may be missing.</summary>
    public static IEnumerable<RowBatch> Run(SortPlan plan, IEnumerable<RowBatch> input, int limit, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var columns = Projector.Extending(plan.Output, plan.Keys.Select(key => key.Value), memory, context);
        SortColumn[] keys = [.. plan.Keys.Select(columns.ColumnOf)];
        var top = new TopRows(keys, limit, columns.ColumnCount, memory, context.Budget) { Bound = plan.Bound };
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

    /// <summary>Returns batches of rows in an order.</summary>
    public static IEnumerable<RowBatch> InOrder(RowBatch rows, RowOrder order, BatchMemory memory, StatementContext context)
    {
        var picker = new Picker(memory);
        int batchRows = context.BatchRowsOf(rows.Columns.Length);
        for (int start = 0; start < order.Count; start += batchRows)
        {
            yield return picker.Pick(rows, order.Rows.Slice(start, Math.Min(batchRows, order.Count - start)));
        }
    }
}
