using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Lookup;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Packing;

/// <summary>The rows that one input contributes to a piece of a merge. As a sequence, it has the keys of their tag sets. Not thread-safe.</summary>
/// <param name="input">The input.</param>
/// <param name="tags">Its columns for the tags of the merge.</param>
internal sealed class InputRows(MergeInput input, TagColumn?[] tags) : IKeySequence
{
    private readonly ArrayBufferWriter<byte> _key = new();
    private readonly List<int> _rows = [];
    private GroupEntry _entry;
    private int _runTagSet; // within the group
    private int _runStart; // in _rows

    public GroupReader Reader { get; } = input.Source.OpenReader(input.Range);

    /// <summary>The group; -1 if the input has no rows in the piece.</summary>
    public int Group { get; private set; } = -1;

    /// <summary>The number of rows.</summary>
    public int Count { get; private set; }

    /// <summary>True if they are all rows of the group, which is then not decoded yet.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>The ascending rows of the group.</summary>
    public ReadOnlySpan<int> Rows
    {
        get
        {
            if (_rows.Count < Count)
            {
                AddRows(0, Count);
            }

            return CollectionsMarshal.AsSpan(_rows);
        }
    }

    /// <summary>The row of the merge that each of <see cref="Rows"/> goes to; set by the merge.</summary>
    public List<int> Targets { get; } = [];

    /// <summary>The current tag set.</summary>
    public int TagSet => _entry.FirstTagSet + _runTagSet;

    /// <summary>The end of the current tag set in <see cref="Rows"/>.</summary>
    public int RunEnd { get; private set; }

    /// <summary>The rows of the current tag set.</summary>
    public ReadOnlySpan<int> Run => Rows[_runStart..RunEnd];

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Key
    {
        get
        {
            if (_key.WrittenCount == 0)
            {
                TagSets.WriteKey(tags, TagSet, _key);
            }

            return _key.WrittenSpan;
        }
    }

    /// <summary>Finds the rows of a group that are in a piece.</summary>
    public void MoveTo(int group, MergePiece piece)
    {
        _rows.Clear();
        Targets.Clear();
        (Group, Count, IsWhole, RunEnd, _runTagSet) = (group, 0, false, 0, 0);
        if (group < 0)
        {
            return;
        }

        _entry = input.Source.GroupAt(group);
        int rowCount = Reader.MoveTo(group);
        (int start, int end) = (piece.After is { } after ? CountUpTo(after) : 0, piece.Last is { } last ? CountUpTo(last) : rowCount);
        bool isInRange = _entry.Range.Intersect(input.Range) == _entry.Range;
        IsWhole = isInRange && end - start == rowCount && (input.Selected is null || input.SelectedIn(_entry).Length == _entry.TagSetCount);
        if (!IsWhole)
        {
            ListRows(start, end, isInRange);
        }

        Count = IsWhole ? rowCount : _rows.Count;
    }

    /// <inheritdoc/>
    public bool MoveNext()
    {
        if (RunEnd == Count)
        {
            return false;
        }

        ReadOnlySpan<int> rows = Rows;
        ReadOnlySpan<int> starts = Reader.Starts;
        int end = _runStart = RunEnd;
        while (starts[_runTagSet + 1] <= rows[end])
        {
            _runTagSet++;
        }

        while (end < rows.Length && rows[end] < starts[_runTagSet + 1])
        {
            end++;
        }

        RunEnd = end;
        _key.ResetWrittenCount();
        return true;
    }

    private int CountUpTo(RowKey key)
    {
        int tagSet = MergeInput.Seek(tags, _entry.FirstTagSet, _entry.LastTagSet + 1, key.TagSet, _key, out bool isEqual) - _entry.FirstTagSet;
        ReadOnlySpan<int> starts = Reader.Starts;
        if (!isEqual)
        {
            return starts[tagSet];
        }

        ReadOnlySpan<long> timesNs = Reader.TimesNs[starts[tagSet]..starts[tagSet + 1]];
        return starts[tagSet] + (key.TimeNs == long.MaxValue ? timesNs.Length : ChunkLayer.LowerBound(timesNs, key.TimeNs + 1));
    }

    private void ListRows(int start, int end, bool isInRange)
    {
        Action<int, int> add = isInRange ? AddRows : AddRowsInRange;
        if (input.Selected is null)
        {
            add(start, end);
            return;
        }

        ReadOnlySpan<int> starts = Reader.Starts;
        foreach (int tagSet in input.SelectedIn(_entry))
        {
            int first = Math.Max(start, starts[tagSet - _entry.FirstTagSet]);
            add(first, Math.Max(first, Math.Min(end, starts[tagSet - _entry.FirstTagSet + 1])));
        }
    }

    private void AddRows(int start, int end)
    {
        Span<int> added = Extend(end - start);
        for (int i = 0; i < added.Length; i++)
        {
            added[i] = start + i;
        }
    }

    // Branchless, because the times of different tag sets are in no order.
    private void AddRowsInRange(int start, int end)
    {
        ReadOnlySpan<long> timesNs = Reader.TimesNs[..end];
        (long minNs, ulong spanNs) = (input.Range.MinTimeNs, unchecked((ulong)(input.Range.MaxTimeNs - input.Range.MinTimeNs)));
        Span<int> added = Extend(end - start);
        int kept = 0;
        for (int row = start; row < timesNs.Length; row++)
        {
            added[kept] = row;
            kept += unchecked((ulong)(timesNs[row] - minNs)) <= spanNs ? 1 : 0;
        }

        CollectionsMarshal.SetCount(_rows, _rows.Count - added.Length + kept);
    }

    private Span<int> Extend(int count)
    {
        CollectionsMarshal.SetCount(_rows, _rows.Count + count);
        return CollectionsMarshal.AsSpan(_rows)[^count..];
    }
}
