using System.Runtime.InteropServices;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Collects the times and tags of the rows of an import. Not thread-safe.</summary>
internal sealed class RowExtent
{
    private const int MaxValues = 1000; // a tag with more may have any value
    private const int MaxKnownSeries = 250_000;
    private const int MaxGaps = 24;
    private const int MinGapDays = 14; // swapping day and month leaves the second half of each month empty

    private readonly Dictionary<string, TagUse> _tags = [];
    private readonly Dictionary<string, TagUse> _formerTags = [];
    private readonly HashSet<ulong> _knownSeries = [];
    private readonly HashSet<long> _days = [];
    private long _examinedRows;
    private long _lastNs;
    private int _direction;

    public long Rows { get; private set; }

    public TimeRange Range { get; private set; } = TimeRange.None;

    /// <summary>How often the times change between ascending and descending.</summary>
    public long Turns { get; private set; }

    /// <param name="row">The row.</param>
    /// <param name="shape">Its roles.</param>
    /// <param name="series">A hash of its tags.</param>
    /// <param name="timeNs">Its time.</param>
    public void Add(TableRow row, RowShape shape, ulong series, long timeNs)
    {
        int direction = Rows++ == 0 ? 0 : timeNs.CompareTo(_lastNs);
        Turns += direction * _direction < 0 ? 1 : 0;
        if (Rows == 1 || DayOf(timeNs) != DayOf(_lastNs))
        {
            _days.Add(DayOf(timeNs));
        }

        (_lastNs, _direction) = (timeNs, direction == 0 ? _direction : direction);
        Range = new TimeRange(Math.Min(Range.MinTimeNs, timeNs), Math.Max(Range.MaxTimeNs, timeNs));
        AddValues(row, shape.FormerTags, _formerTags);
        if (_knownSeries.Count < MaxKnownSeries ? _knownSeries.Add(series) : !_knownSeries.Contains(series))
        {
            _examinedRows++;
            AddValues(row, shape.Tags, _tags);
        }
    }

    /// <summary>Returns the longest runs of days without rows, as their first and last day since 1970; null if there is none.</summary>
    public long[][]? FindGaps()
    {
        long[] days = [.. _days.Order()];
        IEnumerable<long[]> gaps = days.Zip(days.Skip(1), (before, after) => new[] { before + 1, after - 1 }).Where(gap => gap[1] - gap[0] >= MinGapDays);
        return gaps.OrderBy(gap => gap[0] - gap[1]).Take(MaxGaps).ToArray() is [_, ..] longest ? longest : null;
    }

    /// <summary>Returns false if no row has these tags. With too many series to remember, it is always true.</summary>
    public bool MayHaveSeries(ulong series) => _knownSeries.Count == MaxKnownSeries || _knownSeries.Contains(series);

    /// <summary>Returns the selection that has the rows.</summary>
    public RowSelection ToSelection(IEnumerable<Label> extraTags)
    {
        Dictionary<string, string[]?> tags = _tags.ToDictionary(tag => tag.Key, tag => tag.Value.ToValues(mayBeAbsent: tag.Value.Count < _examinedRows));
        foreach (Label extra in extraTags)
        {
            tags[extra.Name] = [extra.Value];
        }

        return new RowSelection(Range.MinTimeNs, Range.MaxTimeNs, tags);
    }

    /// <summary>Like <see cref="ToSelection"/>, but also has the same rows as an import with other roles has stored them.</summary>
    public RowSelection ToSelectionInAnyRoles(IEnumerable<Label> extraTags, StoredColumns stored)
    {
        RowSelection own = ToSelection(extraTags);
        var tags = new Dictionary<string, string[]?>(own.Tags);
        foreach ((string name, TagUse use) in _tags.Where(tag => stored.Fields.Contains(tag.Key)).Concat(_formerTags))
        {
            tags[name] = use.ToValues(mayBeAbsent: true);
        }

        return own with { Tags = tags };
    }

    private static long DayOf(long timeNs) => (timeNs / SavedImport.DayNs) - (timeNs % SavedImport.DayNs < 0 ? 1 : 0);

    private static void AddValues(TableRow row, MappedCell[] cells, Dictionary<string, TagUse> uses)
    {
        foreach ((int index, TableColumn column, _) in cells)
        {
            TagUse use = CollectionsMarshal.GetValueRefOrAddDefault(uses, column.StoredName, out _) ??= new TagUse();
            use.Count++;
            if (use.Values.Count <= MaxValues)
            {
                use.Values.Add(row.Cells[index].ToString());
            }
        }
    }

    private sealed class TagUse
    {
        public HashSet<string> Values { get; } = [];

        public long Count { get; set; }

        public string[]? ToValues(bool mayBeAbsent) =>
            Values.Count > MaxValues ? null : [.. Values.Where(LineSyntax.IsTagValue).Union(mayBeAbsent ? [""] : []).Order(StringComparer.Ordinal)];
    }
}
