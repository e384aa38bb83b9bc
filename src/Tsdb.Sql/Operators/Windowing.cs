using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Sql.Windows;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>The window operator that holds its input. Many rows are divided by their <c>PARTITION BY</c>, and each part is sorted and computed alone.</summary>
internal static class Windowing
{
    public static IEnumerable<RowBatch> Run(WindowPlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var columns = Projector.Extending(plan.Input.Output, WindowEvaluator.InputsOf(plan), memory, context);
        using var whole = new Part(plan, columns, context);
        using var partitions = new Partitions<Part>(
            columns.ColumnCount, [.. plan.PartitionBy.Select(columns.IndexOf)], () => new Part(plan, columns, context), context);
        bool mayDivide = plan.PartitionBy.Count > 0 && Partitioning.IsAffordable(context);
        bool isDivided = false;
        foreach (RowBatch batch in input.Select(columns.Apply))
        {
            if (!isDivided && mayDivide && whole.Held.Count >= Partitioning.MinRows(context))
            {
                isDivided = true;
                partitions.Add(whole.Held.Rows);
                whole.Dispose();
            }

            if (isDivided)
            {
                partitions.Add(batch);
            }
            else
            {
                whole.Add(batch);
            }
        }

        if (!isDivided)
        {
            whole.Compute();
        }

        foreach (RowBatch batch in (isDivided ? partitions.Finish(part => part.Compute()) : [whole]).SelectMany(part => part.Read()))
        {
            yield return batch;
        }
    }

    private sealed class Part : IPartition
    {
        private readonly WindowPlan _plan;
        private readonly Projector _columns;
        private readonly StatementContext _context;
        private readonly BatchMemory _memory;
        private RowOrder? _order;
        private RowBatch _results;

        public Part(WindowPlan plan, Projector columns, StatementContext context)
        {
            (_plan, _columns, _context, _memory) = (plan, columns, context, new BatchMemory(context.Budget));
            Held = new RowStore(columns.ColumnCount, _memory);
        }

        public RowStore Held { get; }

        public void Add(RowBatch rows) => Held.Append(rows);

        public void Compute()
        {
            var window = new WindowEvaluator(_plan, Held.Rows, _columns, _memory, _context.Budget);
            _results = new RowBatch(Held.Count, [.. _plan.Calls.Select(call => window.Compute(call, _memory))]);
            _order = window.Order;
        }

        public IEnumerable<RowBatch> Read()
        {
            int start = 0;
            foreach (RowBatch batch in Sorting.InOrder(_columns.Select(Held.Rows, _plan.Input.Output), _order!, _memory, _context))
            {
                yield return new RowBatch(batch.Count, [.. batch.Columns, .. _results.Slice(start, batch.Count).Columns]);
                start += batch.Count;
            }
        }

        public void Dispose() => _memory.Dispose();
    }
}
