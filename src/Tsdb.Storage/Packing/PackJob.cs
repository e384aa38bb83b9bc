using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Writing.Lookup;
using Tsdb.Storage.Blocks.Writing.Packs;

namespace Tsdb.Storage.Packing;

/// <summary>Writes the merged rows of a table as one pack, a piece at a time. Single use; not thread-safe.</summary>
internal sealed class PackJob
{
    private readonly MergedRows _rows;
    private readonly PackWriter _writer;
    private readonly int[] _codes; // of the last tag set
    private readonly TagValues[][] _values; // by tag and input
    private readonly List<int> _kept = [];
    private readonly List<int> _tagSets = [];
    private int _piece;

    /// <param name="tenant">The owner.</param>
    /// <param name="sources">The sources, oldest writes first.</param>
    /// <param name="range">The times to write.</param>
    /// <param name="groupRows">The most rows of a group.</param>
    /// <param name="output">Receives the pack.</param>
    public PackJob(TenantId tenant, IReadOnlyList<RowSource> sources, TimeRange range, int groupRows, IPackOutput output)
    {
        MergeInput[] inputs = [.. sources.Where(source => source.Range.Overlaps(range)).Select(source => new MergeInput(source, range))];
        RowField[] fields = [.. inputs.SelectMany(input => FieldsWithSamples(input.Source)).Distinct()];
        _rows = new MergedRows(new MergePlan(inputs, fields));
        _writer = new PackWriter(tenant, fields, groupRows, output);
        _codes = new int[_rows.Plan.TagNames.Length];
        _values = [.. _rows.Plan.TagNames.Select(MergeValues)];
    }

    /// <summary>Writes the next piece, or else completes the pack and returns false.</summary>
    public bool Advance()
    {
        if (_piece == _rows.Plan.Pieces.Count)
        {
            _writer.Finish();
            return false;
        }

        if (_rows.MoveTo(_rows.Plan.Pieces[_piece++]) > 0)
        {
            RowColumn[] columns = [.. Enumerable.Range(0, _rows.Plan.Fields.Length).Select(_rows.Read)];
            ListRows(columns);
            _rows.Confirm();
            _writer.Add(CollectionsMarshal.AsSpan(_kept), CollectionsMarshal.AsSpan(_tagSets), _rows.TimesNs, columns);
        }

        return true;
    }

    private static IEnumerable<RowField> FieldsWithSamples(RowSource source) => source.Fields.Where((_, column) => source.CountSamples(column) > 0);

    private static bool HasValue(RowColumn[] columns, int row)
    {
        foreach (RowColumn column in columns)
        {
            if (column.IsPresent[row])
            {
                return true;
            }
        }

        return false;
    }

    // Reads each dictionary once and in order, so that the writer need not hash or sort the values.
    private TagValues[] MergeValues(string name, int column)
    {
        int tag = _writer.TagSets.TagOf(System.Text.Encoding.UTF8.GetBytes(name));
        TagValues[] inputs = Array.ConvertAll(_rows.Plan.Tags, tags => new TagValues(tags[column]));
        var merge = new KeyMerge<TagValues>(inputs);
        while (merge.MoveNext())
        {
            int code = _writer.TagSets.CodeOf(tag, merge.Key);
            foreach (int holder in merge.Holders)
            {
                inputs[holder].MapTo(code);
            }
        }

        return inputs;
    }

    // A row whose values are all masked is dropped, and so is a tag set without rows.
    private void ListRows(RowColumn[] columns)
    {
        _kept.Clear();
        CollectionsMarshal.SetCount(_tagSets, _rows.Count);
        int start = 0;
        foreach (TagSetRun run in _rows.Runs)
        {
            int keptBefore = _kept.Count;
            for (int row = start; row < run.End; row++)
            {
                if (HasValue(columns, row))
                {
                    _kept.Add(row);
                }
            }

            if (_kept.Count > keptBefore)
            {
                CollectionsMarshal.AsSpan(_tagSets)[start..run.End].Fill(AddTagSet(run));
            }

            start = run.End;
        }
    }

    private int AddTagSet(TagSetRun run)
    {
        TagSetsBuilder tagSets = _writer.TagSets;
        for (int i = 0; i < _codes.Length; i++)
        {
            _codes[i] = _values[i][run.Input].NewCodeOf(run.TagSet);
        }

        if (!tagSets.IsLast(_codes))
        {
            tagSets.Add(_codes);
        }

        return tagSets.Count - 1;
    }
}
