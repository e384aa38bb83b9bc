using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>Adds a row for each missing bin of each group. It holds the aggregated rows, and streams the added ones.</summary>
internal static class GapFilling
{
    // The time of a row that only makes its group exist. It sorts after every bin.
    private const long NoBin = long.MaxValue;

    public static IEnumerable<RowBatch> Run(GapFillPlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        ReadOnlyMemory<long> binsNs = ListBins(plan, memory, context);
        var columns = Projector.Extending(plan.Input.Output, [], memory, context);
        RowBatch rows = RowStore.Collect(input.Concat(RowsOfKnownGroups(plan)), columns.ColumnCount, memory);
        int timeColumn = columns.IndexOf(plan.Time);
        RowOrder order = new RowOrder(rows.Count, memory, context.Budget).ThenBy(rows, plan.Keys.Select(key => new SortColumn(columns.IndexOf(key))));
        ReadOnlyMemory<int> groups = order.ListTies(memory);
        rows = new Picker(memory).Pick(rows, order.ThenBy(rows.Columns[timeColumn]).Rows);

        ColumnVector times = rows.Columns[timeColumn];
        RowBatch keys = columns.Select(rows, plan.Keys);
        GapFiller[] fillers = [.. plan.Fills.Select(fill => new GapFiller(fill, rows.Columns[columns.IndexOf(fill.Source)], times, memory))];
        var picker = new Picker(memory);
        var filledTimes = new ColumnBuffer(memory);
        int batchRows = context.BatchRowsOf(plan.Output.Count);
        GapSlot[] slots = [];
        int[] keyRows = [];
        memory.Reserve(ref slots, batchRows);
        memory.Reserve(ref keyRows, batchRows);
        using IEnumerator<GapSlot> next = Slots(groups, times, binsNs).GetEnumerator();
        for (bool hasMore = next.MoveNext(); hasMore;)
        {
            filledTimes.Clear();
            int count = 0;
            for (; hasMore && count < batchRows; hasMore = next.MoveNext(), count++)
            {
                slots[count] = next.Current;
                keyRows[count] = slots[count].Group.Start;
                filledTimes.Add(FieldValue.From(slots[count].TimeNs));
            }

            ColumnVector[] filled = Array.ConvertAll(fillers, filler => filler.Fill(slots.AsSpan(0, count)));
            var result = new RowBatch(count, [filledTimes.Values, .. picker.Pick(keys, keyRows.AsSpan(0, count)).Columns, .. filled]);
            if (Array.Exists(fillers, filler => filler.LacksPrevious))
            {
                context.Notes.Advise("locf does not look before the time range, so the first bins are NULL: start the range earlier in a subquery, "
                    + "and select the wanted bins outside it");
            }

            yield return result;
        }
    }

    private static RowBatch[] RowsOfKnownGroups(GapFillPlan plan)
    {
        List<ColumnRef> keys = [.. plan.Keys];
        return plan.KnownGroups.Count == 0 ? [] : [new RowBatch(plan.KnownGroups.Count, [.. plan.Input.Output.Select(ValuesOf)])];

        ColumnVector ValuesOf(ColumnRef column)
        {
            int key = keys.IndexOf(column);
            FieldValue other = column == plan.Time ? FieldValue.From(NoBin) : default;
            return ColumnBuffer.Of(plan.KnownGroups.Select(group => key >= 0 ? group[key] : other));
        }
    }

    private static ReadOnlyMemory<long> ListBins(GapFillPlan plan, BatchMemory memory, StatementContext context)
    {
        var checkpoint = new Checkpoint(context.Budget);
        long[] binsNs = [];
        int count = 0;
        long binNs = plan.MinTimeNs <= plan.MaxTimeNs ? plan.Bins.Floor(plan.MinTimeNs) : long.MaxValue;
        for (; binNs <= plan.MaxTimeNs && binNs < long.MaxValue; binNs = plan.Bins.Next(binNs))
        {
            if (count == context.MaxBuckets)
            {
                throw new LimitExceededException($"Gap filling gives a group more than {count} bins", context.MaxBuckets, nameof(context.MaxBuckets));
            }

            checkpoint.Pass();
            memory.Reserve(ref binsNs, count + 1L, count)[count++] = binNs;
        }

        return binsNs.AsMemory(0, count);
    }

    // Merges each group's rows with the bins.
    private static IEnumerable<GapSlot> Slots(ReadOnlyMemory<int> groups, ColumnVector times, ReadOnlyMemory<long> binsNs)
    {
        for (int i = 1; i < groups.Length; i++)
        {
            var group = new RowRange(groups.Span[i - 1], groups.Span[i]);
            for (int row = group.Start, bin = 0; row < group.End || bin < binsNs.Length;)
            {
                long binNs = bin < binsNs.Length ? binsNs.Span[bin] : long.MaxValue;
                bool isPresent = row < group.End && times.Bits[row] <= binNs;
                long timeNs = isPresent ? times.Bits[row] : binNs;
                if (timeNs != NoBin)
                {
                    yield return new GapSlot(timeNs, group, row, isPresent);
                }

                row += isPresent ? 1 : 0;
                bin += timeNs == binNs ? 1 : 0;
            }
        }
    }
}
