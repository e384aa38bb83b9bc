using Tsdb.Model.Schema;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>The operators that hold one batch at a time.</summary>
internal static class Streaming
{
    public static IEnumerable<RowBatch> Values(ValuesPlan plan, StatementContext context)
    {
        foreach (FieldValue[][] rows in plan.Rows.Chunk(context.BatchRowsOf(plan.Columns.Count)))
        {
            using var memory = new BatchMemory(context.Budget);
            var columns = new ColumnVector[plan.Columns.Count];
            for (int i = 0; i < columns.Length; i++)
            {
                var buffer = new ColumnBuffer(memory);
                foreach (FieldValue[] row in rows)
                {
                    buffer.Add(row[i]);
                }

                columns[i] = buffer.Values;
            }

            yield return new RowBatch(rows.Length, columns);
        }
    }

    public static IEnumerable<RowBatch> Filter(FilterPlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var condition = Evaluator.Create(plan.Condition, plan.Input.Output, memory, context);
        var picker = new Picker(memory);
        int[] rows = [];
        foreach (RowBatch batch in input)
        {
            int count = Vectorized.ListTrue(condition.Evaluate(batch).Bits, memory.Reserve(ref rows, batch.Count));
            if (count > 0)
            {
                yield return count == batch.Count ? batch : picker.Pick(batch, rows.AsSpan(0, count));
            }
        }
    }

    public static IEnumerable<RowBatch> Project(ProjectPlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var projector = new Projector(plan.Items.Select(item => item.Value), plan.Input.Output, memory, context);
        foreach (RowBatch batch in input)
        {
            yield return projector.Apply(batch);
        }
    }

    public static IEnumerable<RowBatch> Limit(LimitPlan plan, IEnumerable<RowBatch> input)
    {
        long toSkip = plan.Offset;
        long toTake = plan.Count ?? long.MaxValue;
        foreach (RowBatch batch in input)
        {
            int start = (int)Math.Min(toSkip, batch.Count);
            int count = (int)Math.Min(toTake, batch.Count - start);
            toSkip -= start;
            toTake -= count;
            if (count > 0)
            {
                yield return batch.Slice(start, count);
            }

            if (toTake == 0)
            {
                break;
            }
        }
    }
}
