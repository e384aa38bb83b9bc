using Tsdb.Model.Schema;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Aggregates;

/// <summary>Counts rows.</summary>
internal sealed class CountAccumulator(FieldType type, BatchMemory memory) : Accumulator
{
    private long[] _counts = [];
    private int _groupCount;

    public override void Grow(int groupCount)
    {
        memory.Reserve(ref _counts, groupCount, _groupCount)[_groupCount..].Clear();
        _groupCount = groupCount;
    }

    public override void Add(in RowBatch rows, GroupRuns runs)
    {
        ReadOnlySpan<int> groups = runs.Groups;
        ReadOnlySpan<int> bounds = runs.Bounds;
        long[] counts = _counts;
        for (int run = 0; run < groups.Length; run++)
        {
            counts[groups[run]] += bounds[run + 1] - bounds[run];
        }
    }

    public override void Write(int start, int end, ColumnBuffer results) => _counts.AsSpan(start..end).CopyTo(results.Extend(end - start, type));

    public override void Slide(in RowBatch rows, ReadOnlySpan<RowRange> frames, ColumnBuffer results)
    {
        Span<long> counts = results.Extend(frames.Length, type);
        for (int i = 0; i < counts.Length; i++)
        {
            counts[i] = frames[i].Count;
        }
    }
}
