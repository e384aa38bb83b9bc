using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Spans;

/// <summary>Numbers the tag sets of a table from 0, and keeps their tags. Not thread-safe.</summary>
internal sealed class TagSetTable(IReadOnlyList<ColumnRef> tags, BatchMemory memory, StatementContext context)
{
    private readonly KeyTable _keys = new([.. tags.Select(_ => FieldType.Text)], memory, context.Budget);
    private readonly ColumnBuffer[] _values = [.. tags.Select(_ => new ColumnBuffer(memory))];
    private readonly ColumnBuffer[] _sought = [.. tags.Select(_ => new ColumnBuffer(memory))];
    private int[] _numbers = [];

    public int Count => tags.Count == 0 ? 1 : _keys.Count;

    /// <summary>The tags, with a row for each number.</summary>
    public RowBatch Values => new(Count, Array.ConvertAll(_values, values => values.Values));

    /// <summary>Returns the number of each row of the tags, until the next call. A tag set that is new and not to be added has -1.</summary>
    public ReadOnlyMemory<int> Find(RowBatch rows, bool adds)
    {
        Span<int> numbers = memory.Reserve(ref _numbers, rows.Count);
        if (tags.Count == 0)
        {
            numbers.Clear();
            return _numbers.AsMemory(0, rows.Count);
        }

        GroupRuns runs = _keys.Find(rows, adds);
        for (int run = 0; run < runs.Count; run++)
        {
            numbers[runs[run]].Fill(runs.Groups[run]);
        }

        for (int tag = 0; tag < _values.Length; tag++)
        {
            _keys.Write(tag, _values[tag].Count, _keys.Count, _values[tag]);
        }

        return _numbers.AsMemory(0, rows.Count);
    }

    /// <summary>Like the other overload, for one series.</summary>
    public int Find(SourceSeries series, bool adds) =>
        Find(new RowBatch(1, [.. _sought.Select((values, tag) => values.Repeat(series.TagColumn(tags[tag].Name), 1))]), adds).Span[0];

    /// <summary>Returns matchers that select at least some tag sets.</summary>
    public IEnumerable<LabelMatcher> MatchersOf(int[] tagSets) => tags.Select((tag, i) =>
        LabelMatcher.OneOf(tag.Name, tagSets.Select(tagSet => _values[i].Values[tagSet] is { IsNull: false } value ? value.AsString() : "").Distinct()));
}
