using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Aggregates;

/// <summary>An aggregate whose result follows from a summary of fixed size.</summary>
internal sealed class SummaryAccumulator<T>(Func<T, FieldValue> resultOf, BatchMemory memory, QueryBudget budget) : Accumulator
    where T : unmanaged, ISummary<T>
{
    private T[] _summaries = [];
    private long[] _keys = [];
    private int _count;

    /// <summary>True to summarize the keys of <see cref="ValueOrder"/> instead of the values' bits.</summary>
    public bool UsesKeys { get; init; }

    public bool ReversesKeys { get; init; }

    public override void Grow(int groupCount)
    {
        memory.Reserve(ref _summaries, groupCount, _count)[_count..].Clear();
        _count = groupCount;
    }

    public override void Add(in RowBatch rows, GroupRuns runs)
    {
        ReadOnlySpan<long> first = FirstOf(rows);
        ReadOnlySpan<long> second = rows.Columns[^1].Bits;
        ReadOnlySpan<int> groups = runs.Groups;
        T[] summaries = _summaries;
        if (groups.Length == rows.Count)
        {
            for (int row = 0; row < groups.Length; row++)
            {
                summaries[groups[row]].Merge(T.Of(first[row], second[row]));
            }

            return;
        }

        for (int run = 0; run < groups.Length; run++)
        {
            summaries[groups[run]].Merge(T.Of(first[runs[run]], second[runs[run]]));
        }
    }

    public override void Write(int start, int end, ColumnBuffer results)
    {
        for (int group = start; group < end; group++)
        {
            results.Add(resultOf(_summaries[group]));
        }
    }

    // A queue of two stacks: a frame is a suffix of the older rows, plus all newer ones. Nothing is subtracted, so a value that has left leaves no error.
    public override void Slide(in RowBatch rows, ReadOnlySpan<RowRange> frames, ColumnBuffer results)
    {
        ReadOnlySpan<long> first = FirstOf(rows);
        ReadOnlySpan<long> second = rows.Columns[^1].Bits;
        var checkpoint = new Checkpoint(budget);
        RowRange held = default;
        T newer = default;
        int middle = 0;
        memory.Reserve(ref _summaries, 1)[0] = default;
        foreach (RowRange frame in frames)
        {
            if (!frame.Continues(held))
            {
                held = new RowRange(frame.Start, frame.Start);
                middle = frame.Start;
                newer = default;
            }
            else if (frame.Start > middle)
            {
                middle = held.End;
                newer = default;
                Span<T> suffixes = memory.Reserve(ref _summaries, middle - frame.Start + 1L, kept: 1);
                for (int length = 1; length < suffixes.Length; length++)
                {
                    suffixes[length] = T.Of(first[middle - length], second[middle - length]);
                    suffixes[length].Merge(suffixes[length - 1]);
                }
            }

            for (int row = held.End; row < frame.End; row++)
            {
                newer.Merge(T.Of(first[row], second[row]));
            }

            checkpoint.Pass(1 + frame.End - held.End);
            held = frame;
            T whole = _summaries[middle - frame.Start];
            whole.Merge(newer);
            results.Add(resultOf(whole));
        }
    }

    private ReadOnlySpan<long> FirstOf(RowBatch rows) => UsesKeys ? ValueOrder.KeysOf(rows.Columns[0], ReversesKeys, memory, ref _keys) : rows.Columns[0].Bits;
}
