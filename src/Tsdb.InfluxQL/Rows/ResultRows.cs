using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Turns the input rows of a statement into its result: computes the columns, sorts, and skips the offset.</summary>
internal sealed class ResultRows(SelectPlan plan, StatementContext context)
{
    private const int SortBytesPerRow = 32;

    /// <summary>The inputs may have empty batches. The rows of a group that is sorted by a column are returned at once.</summary>
    public IEnumerable<GroupRows> Of(IEnumerable<GroupRows> inputs)
    {
        IEnumerable<GroupRows> rows = Project(inputs.Where(input => input.Rows.Count > 0));
        rows = plan.SortColumn is null ? rows : Sort(rows);
        return plan.Rows.Offset == 0 ? rows : SkipOffset(rows);
    }

    private IEnumerable<GroupRows> Project(IEnumerable<GroupRows> inputs)
    {
        using var memory = new BatchMemory(context.Budget);
        (var projection, Group? current) = (new Projection(plan, memory), null);
        foreach ((Group group, Batch rows) in inputs)
        {
            if (group != current)
            {
                projection.BeginSeries();
                current = group;
            }

            yield return new GroupRows(group, projection.Apply(rows));
        }
    }

    private IEnumerable<GroupRows> SkipOffset(IEnumerable<GroupRows> all)
    {
        (Group? current, int left) = (null, 0);
        foreach ((Group group, Batch rows) in all)
        {
            left = group == current ? left : plan.Rows.Offset;
            int skipped = Math.Min(left, rows.Count);
            (current, left) = (group, left - skipped);
            if (skipped < rows.Count)
            {
                yield return new GroupRows(group, rows.Slice(skipped, rows.Count - skipped));
            }
        }
    }

    // With a limit, only the best rows so far are held.
    private IEnumerable<GroupRows> Sort(IEnumerable<GroupRows> all)
    {
        using var memory = new BatchMemory(context.Budget);
        (BatchBuffer held, BatchBuffer spare, BatchBuffer best) = (NewBuffer(), NewBuffer(), NewBuffer());
        Group? current = null;
        foreach ((Group group, Batch rows) in all)
        {
            if (current is not null && group != current)
            {
                yield return new GroupRows(current, BestOf(held.Rows, best));
                held.Clear();
            }
            else if (held.Count > 2L * plan.Rows.End)
            {
                spare.Clear();
                spare.Append(BestOf(held.Rows, best));
                (held, spare) = (spare, held);
            }

            held.Append(rows);
            current = group;
        }

        if (current is not null)
        {
            yield return new GroupRows(current, BestOf(held.Rows, best));
        }

        BatchBuffer NewBuffer() => new(plan.Columns.Count, memory);
    }

    // Nulls come last in both directions.
    private Batch BestOf(in Batch rows, BatchBuffer buffer)
    {
        (int index, bool isDescending) = plan.SortColumn!.Value;
        ColumnVector column = rows.Columns[index];
        using var keys = new BatchMemory(context.Budget);
        keys.Take(((long)SortBytesPerRow * rows.Count) + (2 * (column.Strings?.SizeBytes ?? 0)));
        var order = Comparer<FieldValue>.Create(
            (a, b) => a.IsNull || b.IsNull ? a.IsNull.CompareTo(b.IsNull) : isDescending ? Operators.Compare(b, a) : Operators.Compare(a, b));
        return buffer.Gather(rows, Enumerable.Range(0, rows.Count).OrderBy(row => column[row], order).Take(plan.Rows.End).ToArray());
    }
}
