using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Aggregates;

/// <summary>Returns one column of the row that sorts first: selectors, <c>first_value</c>, <c>last_value</c>, and the extremes of strings.</summary>
internal sealed class BestRowAccumulator(SortColumn[] keys, int columnCount, BatchMemory memory, QueryBudget budget) : Accumulator
{
    private readonly RowStore _store = new(columnCount, memory); // the best rows, and replaced ones until it has doubled
    private readonly Picker _picker = new(memory);
    private readonly Checkpoint _checkpoint = new(budget);
    private int[] _best = []; // by group, a row of the store, or of the rows about to be appended to it
    private int[] _rows = [];
    private long[] _leadingKeys = [];
    private int _groupCount;

    public int ResultColumn { get; init; }

    /// <summary>True if the last of tied rows is the best.</summary>
    public bool PrefersLater { get; init; }

    public override void Grow(int groupCount)
    {
        memory.Reserve(ref _best, groupCount, _groupCount)[_groupCount..].Fill(Picker.NoRow);
        _groupCount = groupCount;
    }

    public override void Add(in RowBatch rows, GroupRuns runs)
    {
        RowBatch stored = _store.Rows;
        ReadOnlySpan<long> leading = keys is [var key, ..] && rows.Columns[key.Index] is { MayHaveNulls: false, Type: not FieldType.Text } column
            ? ValueOrder.KeysOf(column, key.IsDescending, memory, ref _leadingKeys)
            : [];
        Span<int> winners = memory.Reserve(ref _rows, runs.Count);
        int count = 0;
        for (int run = 0; run < runs.Count; run++)
        {
            int row = BestOf(rows, runs.Bounds[run], runs.Bounds[run + 1], leading);
            ref int best = ref _best[runs.Groups[run]];
            if (best >= stored.Count)
            {
                ref int winner = ref winners[best - stored.Count];
                winner = Beats(rows, row, rows, winner) ? row : winner;
            }
            else if (best == Picker.NoRow || Beats(rows, row, stored, best))
            {
                best = stored.Count + count;
                winners[count++] = row;
            }
        }

        if (count > 0)
        {
            _store.Append(_picker.Pick(rows, winners[..count]));
            DropReplaced();
        }
    }

    public override void Write(int start, int end, ColumnBuffer results) =>
        results.Append(_picker.Pick(_store.Rows.Columns[ResultColumn], _best.AsSpan(start..end)));

    // The queue holds the rows of the frame that no later one beats, so its head is the best.
    public override void Slide(in RowBatch rows, ReadOnlySpan<RowRange> frames, ColumnBuffer results)
    {
        Span<int> queue = memory.Reserve(ref _rows, rows.Count);
        Span<int> best = memory.Reserve(ref _best, frames.Length);
        for (int i = 0, head = 0, tail = 0, next = 0; i < frames.Length; i++)
        {
            if (i == 0 || !frames[i].Continues(frames[i - 1]))
            {
                head = tail = 0;
                next = frames[i].Start;
            }

            for (; next < frames[i].End; next++)
            {
                while (tail > head && Beats(rows, next, rows, queue[tail - 1]))
                {
                    tail--;
                }

                queue[tail++] = next;
            }

            while (head < tail && queue[head] < frames[i].Start)
            {
                head++;
            }

            best[i] = head < tail ? queue[head] : Picker.NoRow;
        }

        results.Append(_picker.Pick(rows.Columns[ResultColumn], best));
    }

    private int BestOf(in RowBatch rows, int start, int end, ReadOnlySpan<long> leading)
    {
        int best = start;
        for (int row = start + 1; row < end; row++)
        {
            if (leading.IsEmpty || leading[row] == leading[best] ? Beats(rows, row, rows, best) : leading[row] < leading[best])
            {
                best = row;
            }
        }

        return best;
    }

    private bool Beats(in RowBatch later, int laterRow, in RowBatch earlier, int earlierRow) =>
        SortColumn.Compare(keys, later.Columns, laterRow, earlier.Columns, earlierRow, _checkpoint) < (PrefersLater ? 1 : 0);

    private void DropReplaced()
    {
        if (!_store.HasDoubled)
        {
            return;
        }

        Span<int> kept = memory.Reserve(ref _rows, _groupCount);
        int count = 0;
        foreach (ref int best in _best.AsSpan(0, _groupCount))
        {
            if (best != Picker.NoRow)
            {
                kept[count] = best;
                best = count++;
            }
        }

        _store.Keep(kept[..count], budget);
    }
}
