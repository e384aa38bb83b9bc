using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Packs;

namespace Tsdb.Storage.Packing;

/// <summary>Writes the merged rows of a table as one pack, a piece at a time. Single use; not thread-safe.</summary>
internal sealed class PackJob
{
    private readonly MergedRows _rows;
    private readonly PackWriter _writer;
    private readonly int[] _codes; // of the last tag set
    private readonly (TagColumn? Tag, int Code)[] _origins; // of those codes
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
        Array.ForEach(_rows.Plan.TagNames, name => _writer.TagSets.TagOf(System.Text.Encoding.UTF8.GetBytes(name)));
        (_codes, _origins) = (new int[_rows.Plan.TagNames.Length], new (TagColumn?, int)[_rows.Plan.TagNames.Length]);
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
            TagColumn? tag = _rows.Plan.Tags[run.Input][i];
            int code = tag?.CodeOf(run.TagSet) ?? 0;
            if (_origins[i].Tag != tag || _origins[i].Code != code)
            {
                (_origins[i], _codes[i]) = ((tag, code), tag is null ? 0 : tagSets.CodeOf(i, tag.ValueOf(code)));
            }
        }

        if (!tagSets.IsLast(_codes))
        {
            tagSets.Add(_codes);
        }

        return tagSets.Count - 1;
    }
}
