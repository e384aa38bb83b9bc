using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Lookup;

namespace Tsdb.Storage.Packing;

/// <summary>The rows of one tag set in a piece.</summary>
/// <param name="End">The row after them.</param>
/// <param name="Input">An input that has the tag set.</param>
/// <param name="TagSet">Its number there.</param>
internal readonly record struct TagSetRun(int End, int Input, int TagSet);

/// <summary>Reads the pieces of a <see cref="MergePlan"/>. Of the values of one field in one row, that of the last input wins. Not thread-safe.</summary>
/// <remarks>It decodes only what is asked for. A whole group of a single input is not copied either.</remarks>
internal sealed class MergedRows(MergePlan plan)
{
    private readonly InputRows[] _inputs = [.. plan.Inputs.Select((input, i) => new InputRows(input, plan.Tags[i]))];
    private readonly RowColumn?[] _columns = new RowColumn?[plan.Fields.Length];
    private readonly List<TagSetRun> _runs = [];
    private readonly List<long> _timesNs = [];
    private readonly List<long> _sharedNs = [];
    private int _only; // the only input that has rows in the piece; -1 if there are several

    public MergePlan Plan => plan;

    public int Count { get; private set; }

    public ReadOnlySpan<long> TimesNs
    {
        get
        {
            if (_only >= 0 && _inputs[_only].IsWhole)
            {
                return _inputs[_only].Reader.TimesNs;
            }

            if (_timesNs.Count < Count)
            {
                AddTimes(_inputs[_only], _inputs[_only].Rows, _timesNs);
            }

            return CollectionsMarshal.AsSpan(_timesNs);
        }
    }

    public ReadOnlySpan<TagSetRun> Runs
    {
        get
        {
            while (_only >= 0 && _inputs[_only].MoveNext())
            {
                _runs.Add(new TagSetRun(_inputs[_only].RunEnd, _only, _inputs[_only].TagSet));
            }

            return CollectionsMarshal.AsSpan(_runs);
        }
    }

    /// <summary>Makes a piece the current one, and returns the number of its rows.</summary>
    public int MoveTo(MergePiece piece)
    {
        _runs.Clear();
        _timesNs.Clear();
        for (int i = 0; i < _inputs.Length; i++)
        {
            _inputs[i].MoveTo(piece.Groups[i], piece);
        }

        _only = Array.FindIndex(_inputs, input => input.Count > 0);
        if (_only != Array.FindLastIndex(_inputs, input => input.Count > 0))
        {
            _only = -1;
            Merge();
        }

        Confirm();
        return Count = _only < 0 ? _timesNs.Count : _inputs[_only].Count;
    }

    /// <inheritdoc cref="IRowReader.IsDense"/>
    public bool IsDense(int field)
    {
        for (int i = 0; i < _inputs.Length; i++)
        {
            (RowSource source, int group, int column) = (plan.Inputs[i].Source, _inputs[i].Group, plan.Columns[i][field]);
            if (_inputs[i].Count == 0)
            {
                continue;
            }

            FrameEntry? frame = column < 0 ? null : source.Describe(group, column);
            if (frame is not { IsPlain: true } plain || plain.Count < source.GroupAt(group).RowCount)
            {
                return false;
            }
        }

        return true;
    }

    /// <inheritdoc cref="IRowReader.ReadField"/>
    public RowColumn Read(int field)
    {
        if (_only >= 0 && _inputs[_only].IsWhole && plan.Columns[_only][field] is >= 0 and int whole)
        {
            return _inputs[_only].Reader.Read(whole);
        }

        RowColumn merged = _columns[field] ??= new RowColumn();
        merged.Reset(Count);
        for (int i = 0; i < _inputs.Length; i++)
        {
            if (_inputs[i].Count > 0 && plan.Columns[i][field] is >= 0 and int column)
            {
                Copy(_inputs[i].Reader.Read(column), _inputs[i].Rows, CollectionsMarshal.AsSpan(_inputs[i].Targets), merged);
            }
        }

        return merged;
    }

    /// <summary>Verifies that the tags and statistics that were read are valid.</summary>
    /// <exception cref="Model.Errors.CorruptionException">A page of an index was lost.</exception>
    public void Confirm()
    {
        foreach (MergeInput input in plan.Inputs)
        {
            input.Source.Confirm();
        }
    }

    // Without targets, the rows go to consecutive ones.
    private static void Copy(RowColumn from, ReadOnlySpan<int> rows, ReadOnlySpan<int> targets, RowColumn to)
    {
        int firstEntry = from.EntryCount == 0 ? 0 : to.AddEntries(from.Entries);
        ReadOnlySpan<long> fromBits = from.Bits;
        ReadOnlySpan<bool> isInFrom = from.IsPresent;
        Span<long> bits = to.Bits;
        Span<bool> isPresent = to.IsPresent;
        for (int i = 0; i < rows.Length; i++)
        {
            if (isInFrom[rows[i]])
            {
                int target = targets.IsEmpty ? i : targets[i];
                long value = fromBits[rows[i]] + firstEntry;
                bits[target] = isPresent[target] && from.EntryCount > 0 ? Overwrite(to, (int)bits[target], (int)value) : value;
                isPresent[target] = true;
            }
        }
    }

    // Returns the entry that remains of two.
    private static int Overwrite(RowColumn column, int older, int newer) =>
        ShadowedIntegers.Join(column.Entries.EntryAt(older), column.Entries.EntryAt(newer)) is { } pair ? column.AddEntry(pair[0], pair.AsSpan(1)) : newer;

    private static void AddTimes(InputRows input, ReadOnlySpan<int> rows, List<long> into)
    {
        ReadOnlySpan<long> timesNs = input.Reader.TimesNs;
        foreach (int row in rows)
        {
            into.Add(timesNs[row]);
        }
    }

    private void Merge()
    {
        var merge = new KeyMerge<InputRows>(_inputs);
        while (merge.MoveNext())
        {
            int firstRow = _timesNs.Count;
            ReadOnlySpan<int> holders = merge.Holders;
            if (holders is [int only])
            {
                AddTimes(_inputs[only], _inputs[only].Run, _timesNs);
            }
            else
            {
                AddSharedTimes(holders);
            }

            foreach (int holder in holders)
            {
                FindTargets(_inputs[holder], firstRow);
            }

            _runs.Add(new TagSetRun(_timesNs.Count, holders[0], _inputs[holders[0]].TagSet));
        }
    }

    private void AddSharedTimes(ReadOnlySpan<int> holders)
    {
        _sharedNs.Clear();
        foreach (int holder in holders)
        {
            AddTimes(_inputs[holder], _inputs[holder].Run, _sharedNs);
        }

        SortedTimes.AddDistinct(CollectionsMarshal.AsSpan(_sharedNs), _timesNs);
    }

    private void FindTargets(InputRows input, int target)
    {
        ReadOnlySpan<long> ownNs = input.Reader.TimesNs;
        ReadOnlySpan<long> allNs = CollectionsMarshal.AsSpan(_timesNs);
        foreach (int row in input.Run)
        {
            while (allNs[target] != ownNs[row])
            {
                target++;
            }

            input.Targets.Add(target);
        }
    }
}
