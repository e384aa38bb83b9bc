using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Duplicates;

/// <summary>Returns the labels of a series as its tenant wrote them. They are valid until the next call.</summary>
internal delegate ReadOnlySpan<byte> LabelLookup(SeriesHandle series);

/// <summary>The tables, tag sets and columns of a batch of rows. A column is one field of one tag set, with both its numbers and its strings.</summary>
internal sealed class RowKeys
{
    private readonly Dictionary<string, KeyedTable> _tables = []; // by measurement; the empty name has the samples of metrics
    private readonly List<(TagSet Set, string Field)> _columns = [];
    private readonly ArrayBufferWriter<byte> _tags = new();
    private readonly int[] _columnOfCell;

    public RowKeys(RowBatch rows, LabelLookup labelsOf)
    {
        _columnOfCell = new int[rows.Cells.Length];
        var tableOfRow = new KeyedTable[rows.Rows.Length];
        for (int row = tableOfRow.Length - 1; row >= 0; row--) // the last row knows the most fields
        {
            RowTable? own = rows.Rows[row].Table;
            tableOfRow[row] = row + 1 < tableOfRow.Length && rows.Rows[row + 1].Table == own
                ? tableOfRow[row + 1]
                : CollectionsMarshal.GetValueRefOrAddDefault(_tables, own?.Measurement ?? "", out _) ??= new KeyedTable(own);
        }

        Dictionary<ulong, int> bySeries = [];
        for (int row = 0, at = 0; row < tableOfRow.Length; row++)
        {
            (RuledRow own, KeyedTable table) = (rows.Rows[row], tableOfRow[row]);
            table.Keeps |= own.Rule >= RowRule.Keep;
            foreach (ref readonly RowCell cell in rows.CellsOf(row))
            {
                ref int column = ref CollectionsMarshal.GetValueRefOrAddDefault(bySeries, cell.SeriesKey, out bool isKnown);
                _columnOfCell[at++] = column = isKnown ? column : Add(table, labelsOf(cell.Series));
                table.HasTypedValues |= !cell.IsFloat && table.Definition is not null;
                _columns[column].Set.AddTime(own.TimeNs);
            }
        }

        foreach (TagSet set in _tables.Values.SelectMany(table => table.TagSets.Values))
        {
            set.TimesNs.Sort();
        }
    }

    public IEnumerable<KeyedTable> Tables => _tables.Values;

    public int ColumnCount => _columns.Count;

    public int CellCount => _columnOfCell.Length;

    /// <summary>Returns the column of a value, by its index in <see cref="RowBatch.Cells"/>.</summary>
    public int ColumnOf(int cell) => _columnOfCell[cell];

    public TagSet TagSetOf(int column) => _columns[column].Set;

    public string FieldOf(int column) => _columns[column].Field;

    /// <summary>Returns the column of a stored series; null if it has nothing to do with the rows.</summary>
    public int? Find(KeyedTable table, ReadOnlySpan<byte> labels)
    {
        (LabelSet tags, string field, bool isListed) = Split(table, labels, out _);
        return !table.TagSets.TryGetValue(tags, out TagSet? set) ? null
            : set.ColumnsByField.TryGetValue(field, out int column) ? column
            : isListed && table.Keeps ? Add(set, field)
            : null;
    }

    private int Add(KeyedTable table, ReadOnlySpan<byte> labels)
    {
        (LabelSet tags, string field, _) = Split(table, labels, out string metric);
        table.Metrics.Add(metric);
        TagSet set = CollectionsMarshal.GetValueRefOrAddDefault(table.TagSets, tags, out _) ??= new TagSet(tags);
        return set.ColumnsByField.TryGetValue(field, out int column) ? column : Add(set, field);
    }

    private int Add(TagSet set, string field)
    {
        set.ColumnsByField.Add(field, _columns.Count);
        set.Columns.Add(_columns.Count);
        _columns.Add((set, field));
        return _columns.Count - 1;
    }

    // A series that the catalog does not list, such as a relabeled one, is a column under its own name.
    private (LabelSet Tags, string Field, bool IsListed) Split(KeyedTable table, ReadOnlySpan<byte> labels, out string metric)
    {
        metric = "";
        if (table.Definition is not { } definition)
        {
            return (LabelSet.FromTrusted(labels), SchemaNames.ValueField, false);
        }

        string label = "";
        _tags.ResetWrittenCount();
        for (ReadOnlySpan<byte> rest = labels; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> from = rest;
            LabelView next = CanonicalLabels.TakeFirst(ref rest);
            if (next.Name.SequenceEqual(LabelNames.MetricNameUtf8))
            {
                metric = Text.UTF8.GetString(next.Value);
            }
            else if (next.Name.SequenceEqual(SchemaNames.FieldLabelUtf8))
            {
                label = Text.UTF8.GetString(next.Value);
            }
            else
            {
                _tags.Write(from[..^rest.Length]);
            }
        }

        string? field = label.Length == 0 ? table.OwnerOf(metric) : SchemaNames.MetricName(definition.Measurement, label) == metric ? label : null;
        return (LabelSet.FromTrusted(_tags.WrittenSpan), field ?? $"{metric} {label}".TrimEnd(), field is not null);
    }
}

/// <summary>The part of a table that a batch writes to.</summary>
/// <param name="definition">Null for the samples of metrics, each of whose series is a tag set.</param>
internal sealed class KeyedTable(RowTable? definition)
{
    private Dictionary<string, string>? _owners;

    public RowTable? Definition => definition;

    public Dictionary<LabelSet, TagSet> TagSets { get; } = [];

    /// <summary>The metric names of the rows' values.</summary>
    public HashSet<string> Metrics { get; } = [];

    /// <summary>True if a row may move, so that all fields and the next nanoseconds matter.</summary>
    public bool Keeps { get; set; }

    public bool HasTypedValues { get; set; } = definition?.Fields.Any(field => field.HasText) == true;

    public string? OwnerOf(string metric) => (_owners ??= definition!.Fields.Where(field => field.OwnsMetricName).DistinctBy(MetricOf)
        .ToDictionary(MetricOf, field => field.Name)).GetValueOrDefault(metric);

    /// <summary>Returns matchers that select at least the series to compare with.</summary>
    public LabelMatcher[] Matchers()
    {
        IEnumerable<LabelMatcher> tags =
            from set in TagSets.Keys
            from tag in set
            group tag.Value by tag.Name into values
            select LabelMatcher.OneOf(values.Key, values.Count() == TagSets.Count ? values.Distinct() : values.Append("").Distinct());
        return definition is null
            ? [.. tags]
            : [LabelMatcher.OneOf(LabelNames.MetricName, Keeps ? Metrics.Union(definition.Fields.Select(MetricOf)) : Metrics), .. tags];
    }

    private string MetricOf(TableField field) => SchemaNames.MetricName(definition!.Measurement, field.Name);
}

/// <summary>The rows of a batch that have one set of tags.</summary>
internal sealed class TagSet(LabelSet tags)
{
    public LabelSet Tags => tags;

    public Dictionary<string, int> ColumnsByField { get; } = [];

    public List<int> Columns { get; } = [];

    /// <summary>The times of the rows, ascending.</summary>
    public List<long> TimesNs { get; } = [];

    public void AddTime(long timeNs)
    {
        if (TimesNs.Count == 0 || TimesNs[^1] != timeNs)
        {
            TimesNs.Add(timeNs);
        }
    }
}
