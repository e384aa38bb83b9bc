using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Duplicates;

/// <summary>
/// The one comparison of rows with equal keys: it decides each row of a batch by the stored rows and by those before it (docs/decisions/0163). Single use.
/// </summary>
internal sealed class RowComparison(RowBatch rows, RowKeys keys, StoredCells stored)
{
    private const long Nowhere = long.MinValue;
    private const int ReachGrowth = 32;

    private readonly long[] _timesNs = new long[rows.Rows.Length];
    private readonly RowOutcome _outcome = new();
    private readonly KeyRuns _runs = new(stored);
    private readonly List<(int Column, ColumnValue Value)> _row = []; // the current one
    private readonly int[] _positions = new int[keys.ColumnCount]; // in _row, by column; stale unless that has the column there
    private ulong _rowHash;

    /// <summary>Returns how far to read after the times of a batch: at first, or after a reach was too short.</summary>
    public static long ReachFor(RowBatch rows, StoredCells? tooShort) => ReachGrowth * (tooShort?.ReachNs ?? ReachGrowth + rows.Rows.Length);

    /// <summary>Compares rows with what some sources have now. Unlike at the owner, another writer may come between that and an append.</summary>
    public static RowComparison Of(RowBatch rows, LabelLookup labelsOf, ValueSources sources)
    {
        var keys = new RowKeys(rows, labelsOf);
        for (StoredCells? stored = null; ;)
        {
            stored = new StoredCells(keys, ReachFor(rows, stored));
            stored.Read(sources);
            if (new RowComparison(rows, keys, stored) is var comparison && comparison.TryDecide(isApplied: _ => false))
            {
                return comparison;
            }
        }
    }

    /// <summary>What was decided.</summary>
    public RowOutcome Outcome => _outcome;

    /// <summary>Decides all rows. Returns false if a run continues beyond what was read.</summary>
    /// <param name="isApplied">Tells, by its index, whether an earlier attempt has stored an event or a message. Other rows can be repeated.</param>
    /// <exception cref="Model.Errors.LimitExceededException">A row would move beyond the latest time.</exception>
    public bool TryDecide(Predicate<int> isApplied)
    {
        for (int index = 0; index < _timesNs.Length && !_runs.NeedsMore; index++)
        {
            RuledRow row = rows.Rows[index];
            Load(index);
            long timeNs = _timesNs[index] = row.Rule >= RowRule.Event && isApplied(index) ? Nowhere : Decide(index, row);
            if (timeNs > row.TimeNs)
            {
                _outcome.MovedRows++;
                _runs.Add(keys.TagSetOf(_row[0].Column), row.TimeNs, timeNs, _rowHash);
            }

            if (timeNs != Nowhere)
            {
                Put(timeNs);
            }
        }

        return !_runs.NeedsMore;
    }

    /// <summary>Returns true if a row is to be stored.</summary>
    public bool IsStored(int row) => _timesNs[row] != Nowhere;

    /// <summary>Adds the rows that are to be stored to a batch.</summary>
    public void CopyTo(WriteBatch batch)
    {
        for (int row = 0; row < _timesNs.Length; row++)
        {
            if (_timesNs[row] != Nowhere)
            {
                rows.CopyRow(row, _timesNs[row], batch);
            }
        }
    }

    // A field that the catalog does not list yet is known by its metric name.
    private static string NameOf(string field, RowTable? table) =>
        table is not null && !table.Fields.Any(listed => listed.Name == field) && field.StartsWith($"{table.Measurement}_", StringComparison.Ordinal)
            ? field[(table.Measurement.Length + 1)..]
            : field;

    private long Decide(int index, RuledRow row)
    {
        long timeNs = row.TimeNs;
        TagSet set = keys.TagSetOf(_row[0].Column);
        if (row.Rule == RowRule.Event)
        {
            return stored.HasRow(set, timeNs) ? _runs.EndOf(set, timeNs) : timeNs;
        }

        Match match = Compare(timeNs);
        long decidedNs = Decide(index, row, set, match);
        _outcome.DifferentValues += decidedNs != Nowhere || row.Rule == RowRule.Reject ? match.StoredDifferences : 0;
        return decidedNs;
    }

    private long Decide(int index, RuledRow row, TagSet set, Match match)
    {
        long timeNs = row.TimeNs;
        switch (row.Rule)
        {
            case RowRule.Overwrite:
                return timeNs;
            case RowRule.Reject when match.DifferentColumn is { } column:
                Refuse(index, set, column);
                return Nowhere;
            case RowRule.Reject:
                return match.IsSame ? Nowhere : timeNs;
            case RowRule.Message or RowRule.Redelivery when match.Shared == 0:
                return timeNs;
            case RowRule.Redelivery when match.IsSame || _runs.CountMoved(set, timeNs, _rowHash) > 0:
                return Nowhere;
            case RowRule.Message or RowRule.Redelivery:
                long lastNs = _runs.EndOf(set, timeNs) - 1;
                Match last = default; // with the last row that has one of its fields
                for (long at = lastNs; last.Shared == 0; at--)
                {
                    last = Compare(at);
                }

                if (last.IsSame)
                {
                    return Nowhere;
                }

                return last.DifferentColumn is null && lastNs == timeNs ? timeNs : lastNs + 1;
            default:
                return Keep(set, timeNs, row.Ordinal, match);
        }
    }

    // The n-th identical row is the n-th stored one. The row at its own time counts if this one fits into it, and shares no field with another of the batch:
    // two sales of one day are two rows, even if the second only has a coupon more.
    private long Keep(TagSet set, long timeNs, int ordinal, Match match)
    {
        bool fits = match.DifferentColumn is null && !match.IsUsedByOther;
        if (ordinal == 0 && fits && (match.IsSame || match.Shared == 0))
        {
            Put(timeNs);
            return match.IsSame ? Nowhere : timeNs;
        }

        int later = _runs.CountMoved(set, timeNs, _rowHash);
        if (later > ordinal || (later == ordinal && match.IsSame && (fits || stored.HashOfRow(set, timeNs) == _rowHash)))
        {
            return Nowhere;
        }

        return fits && !match.IsSame ? timeNs : _runs.EndOf(set, timeNs);
    }

    // A line may repeat a field, whose last value then counts.
    private void Load(int index)
    {
        _row.Clear();
        ReadOnlySpan<RowCell> cells = rows.CellsOf(index);
        for (int i = 0, first = rows.Rows[index].End - cells.Length; i < cells.Length; i++)
        {
            int column = keys.ColumnOf(first + i);
            if (_positions[column] >= _row.Count || _row[_positions[column]].Column != column)
            {
                _positions[column] = _row.Count;
                _row.Add((column, default));
            }

            ref ColumnValue value = ref CollectionsMarshal.AsSpan(_row)[_positions[column]].Value;
            (cells[i].IsFloat ? ref value.Number : ref value.Other) = rows.BitsOf(cells[i]);
        }

        _rowHash = 0;
        foreach (ref readonly (int Column, ColumnValue Value) own in CollectionsMarshal.AsSpan(_row))
        {
            _rowHash += own.Value.HashIn(own.Column);
        }
    }

    private Match Compare(long timeNs)
    {
        Match match = default;
        foreach (ref readonly (int Column, ColumnValue Value) own in CollectionsMarshal.AsSpan(_row))
        {
            ref ColumnValue there = ref stored.Find(own.Column, timeNs);
            if (Unsafe.IsNullRef(ref there))
            {
                continue;
            }

            match.Shared++;
            match.IsUsedByOther |= there.User != 0 && there.User != _rowHash;
            if (!there.Includes(own.Value))
            {
                match.DifferentColumn ??= own.Column;
                match.StoredDifferences += there.User == 0 ? 1 : 0;
            }
        }

        match.IsSame = match.Shared == _row.Count && match.DifferentColumn is null;
        return match;
    }

    private void Put(long timeNs)
    {
        foreach (ref readonly (int Column, ColumnValue Value) own in CollectionsMarshal.AsSpan(_row))
        {
            ref ColumnValue there = ref stored.FindOrAdd(own.Column, timeNs);
            (there.Number, there.Other, there.User) = (own.Value.Number ?? there.Number, own.Value.Other ?? there.Other, _rowHash);
        }
    }

    private void Refuse(int index, TagSet set, int column)
    {
        _outcome.RefusedRows++;
        foreach (ref readonly RowCell cell in rows.CellsOf(index))
        {
            _outcome.RefusedFloats += cell.IsFloat ? 1 : 0;
            _outcome.RefusedOthers += cell.IsFloat || OpaqueValue.IsInteger(rows.OpaqueOf(cell)) ? 0 : 1;
        }

        if (_outcome.ListsMore && rows.Rows[index] is var row)
        {
            IEnumerable<string> tags = set.Tags.Where(tag => tag.Name is not (SchemaNames.DatabaseLabel or SchemaNames.PolicyLabel))
                .Select(tag => $",{LineSyntax.EscapeName(tag.Name)}={LineSyntax.EscapeName(tag.Value)}");
            string series = row.Table is { } table ? LineSyntax.EscapeMeasurement(table.Measurement) + string.Concat(tags) : $"{set.Tags}";
            _outcome.Refusals.Add(new RowRefusal(row.Line, $"{series} at {Timestamps.ToText(row.TimeNs)}", NameOf(keys.FieldOf(column), row.Table)));
        }
    }

    // How the current row relates to the one at a time.
    private struct Match
    {
        public int Shared; // the fields that both have
        public int? DifferentColumn;
        public int StoredDifferences;
        public bool IsUsedByOther;
        public bool IsSame;
    }
}
