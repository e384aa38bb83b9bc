using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>The hash aggregate. If its first rows have many groups, it starts over with a table for each partition.</summary>
internal static class Grouping
{
    public static IEnumerable<RowBatch> Run(AggregatePlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        Expr[] keys = [.. plan.Keys.Select(key => key.Value).Distinct()];
        var values = new Projector(keys.Union(plan.Aggregates.SelectMany(item => Aggregator.InputsOf(item.Call))), plan.Input.Output, memory, context);
        using var whole = new GroupTable(plan, values, context.Budget, workers: context);
        using var partitions = new Partitions<GroupTable>(
            values.ColumnCount, [.. Enumerable.Range(0, keys.Length)], () => new GroupTable(plan, values, context.Budget, workers: null), context);
        using IEnumerator<RowBatch> batches = input.Select(values.Apply).GetEnumerator();
        if (keys.Length == 0)
        {
            whole.AddOnlyGroup();
        }

        bool isDivided = keys.Length > 0 && Partitioning.IsAffordable(context) && TryDivide(batches, values.ColumnCount, whole, partitions, context);
        Action<RowBatch> add = isDivided ? rows => partitions.Add(rows) : whole.Add;
        while (batches.MoveNext())
        {
            add(batches.Current);
        }

        int batchRows = context.BatchRowsOf(plan.Output.Count);
        foreach (RowBatch batch in isDivided ? ResultsOf(partitions, batchRows) : ResultsOf(whole, batchRows))
        {
            yield return batch;
        }
    }

    // Adds the first rows to the whole table. If they show that partitions pay, it adds them to those instead, and returns true.
    private static bool TryDivide(IEnumerator<RowBatch> batches, int columnCount, GroupTable whole, Partitions<GroupTable> partitions, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var first = new RowStore(columnCount, memory);
        while (first.Count < Partitioning.MinRows(context) && batches.MoveNext())
        {
            whole.Add(batches.Current);
            bool isOrdered = whole.Keys.RowCount >= context.BatchRows && !whole.Keys.LooksUpManyRows;
            if (isOrdered || first.SizeBytes > Partitioning.MaxSampleBytes(context))
            {
                return false;
            }

            first.Append(batches.Current);
        }

        if (!Partitioning.Pays(whole.Keys, context))
        {
            return false;
        }

        whole.Dispose();
        partitions.Add(first.Rows);
        return true;
    }

    private static IEnumerable<RowBatch> ResultsOf(GroupTable table, int batchRows)
    {
        for (int start = 0; start < table.Keys.Count; start += batchRows)
        {
            table.Write(start, Math.Min(table.Keys.Count, start + batchRows));
            yield return table.Results;
        }
    }

    private static IEnumerable<RowBatch> ResultsOf(Partitions<GroupTable> partitions, int batchRows)
    {
        foreach (GroupTable table in partitions.Finish(table => table.Write(0, table.Keys.Count)))
        {
            for (int start = 0; start < table.Results.Count; start += batchRows)
            {
                yield return table.Results.Slice(start, Math.Min(batchRows, table.Results.Count - start));
            }
        }
    }
}
