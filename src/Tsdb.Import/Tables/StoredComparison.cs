using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables;

/// <summary>What a table holds where an import would write.</summary>
/// <param name="Rows">The rows that replacing would delete.</param>
/// <param name="Range">Their times.</param>
/// <param name="ChangedValues">The stored values that the import would otherwise overwrite with other ones.</param>
/// <param name="IsExact">False if both are lower bounds, because the table has far more rows there than the import.</param>
internal sealed record StoredOverlap(long Rows, TimeRange Range, long ChangedValues, bool IsExact)
{
    /// <summary>The stored rows that the import has a value for.</summary>
    public long ComparedRows { get; init; }

    /// <summary>Whether one file that the table remembers spans all of those.</summary>
    public bool IsOfOneFile { get; init; }

    /// <summary>What it would change, by the name of a field.</summary>
    public IReadOnlyDictionary<string, FieldChanges> Fields { get; init; } = new Dictionary<string, FieldChanges>();
}

/// <summary>How an import differs from the stored rows in one field.</summary>
internal sealed class FieldChanges
{
    private ulong? _firstStored;

    /// <summary>The stored rows in which it would change.</summary>
    public long Rows { get; set; }

    /// <summary>Those in which another field would change too.</summary>
    public long RowsWithOtherChanges { get; set; }

    /// <summary>Whether it differs between stored rows with successive nanoseconds.</summary>
    public bool SeparatesStoredRows { get; set; }

    /// <summary>Whether it has one value in all the stored rows that were compared.</summary>
    public bool IsStoredConstant { get; private set; } = true;

    public void AddStored(ulong valueHash) => IsStoredConstant &= (_firstStored ??= valueHash) == valueHash;
}

/// <summary>Compares the rows of an import with the stored ones, in bounded memory. Single use; not thread-safe.</summary>
internal sealed class StoredComparison(IStoredTable table, CheckedTable rows)
{
    private const int MaxHeldValues = 400_000;
    private const int ValueBytes = 28;
    private const int TagBytes = 100;
    private const long MinScannedRows = 1_000_000;
    private const int ScannedRowsPerRow = 4;
    private const long MaxMovedNs = Timestamps.NsPerMillisecond;

    private readonly TableRequest _request = rows.Mapping.Request;
    private readonly ImportedSeries _series = new(rows);
    private readonly Dictionary<ulong, ulong> _values = []; // hashes of the import's values, by a hash of their series, time and field
    private readonly Dictionary<string, FieldChanges> _changes = [];
    private readonly FieldChanges?[] _changesByIndex = new FieldChanges?[rows.Mapping.Request.Stored.TypedFields.Length];
    private readonly List<FieldChanges> _rowChanges = [];
    private long _comparedRows;
    private TimeRange _comparedRange = TimeRange.None;
    private TimeRange _valuesRange = TimeRange.None;
    private long _allowedRows;
    private bool _isExact = true;

    /// <summary>Receives the <see cref="KeyOf"/> and the hash of each stored value that the import writes again, and whether that changes it.</summary>
    public Action<ulong, ulong, bool>? OnCompared { private get; init; }

    /// <param name="own">The place of the import's rows.</param>
    /// <param name="selections">The rows to count.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="UnreadableTableException">The stored rows cannot be read.</exception>
    public async Task<StoredOverlap> CompareAsync(RowSelection own, RowSelection[] selections, CancellationToken cancellationToken)
    {
        (long count, TimeRange range) = (0, TimeRange.None);
        Allow();
        foreach ((int index, RowSelection selection) in selections.Index())
        {
            await foreach (StoredRow row in Scan(selection, cancellationToken).ConfigureAwait(false))
            {
                count += index > 0 && selections.Take(index).Any(other => other.Contains(row.Tags, row.TimeNs)) ? 0 : 1;
                range = range.Hull(new TimeRange(row.TimeNs, row.TimeNs));
            }
        }

        Allow();
        long changed = range.Intersect(own.Range).IsEmpty ? 0 : await CountChangesAsync(own, cancellationToken).ConfigureAwait(false);
        bool isOfOneFile = Array.Exists(_request.Stored.Mapping.Imports, file => file.Rows.Range.Intersect(_comparedRange) == _comparedRange);
        return new StoredOverlap(count, range, changed, _isExact) { ComparedRows = _comparedRows, IsOfOneFile = isOfOneFile, Fields = _changes };
    }

    /// <summary>Reads which source each row in the place of the import is of, by some fields.</summary>
    /// <exception cref="UnreadableTableException">The stored rows cannot be read.</exception>
    public async Task<StoredSources> ReadSourcesAsync(RowSelection own, string[] fields, CancellationToken cancellationToken)
    {
        var sources = new StoredSources(fields, _request.Memory.Reserve);
        RowSelection withMoved = own with { MaxTimeNs = Math.Min(own.MaxTimeNs, long.MaxValue - MaxMovedNs) + MaxMovedNs };
        (IReadOnlyList<Label>? tags, ulong series) = (null, 0);
        await foreach (StoredRow row in Select(withMoved, limit: "", cancellationToken).ConfigureAwait(false))
        {
            (series, tags) = (row.Tags == tags ? series : _series.HashOf(row.Tags), row.Tags);
            ulong source = 0;
            for (int i = 0; i < row.Values.Length; i++)
            {
                source += row.Values[i].IsNull ? 0 : sources.PartOf(_request.Stored.TypedFields[i].Name, ValueHash.Of(row.Values[i]));
            }

            sources.Add(series, row.TimeNs, source);
        }

        sources.EndRun();
        return sources;
    }

    /// <summary>Returns what to delete, so that exactly the rows of a selection that are counted go.</summary>
    /// <exception cref="UnreadableTableException">The stored rows cannot be read.</exception>
    public async Task<IEnumerable<RowSelection>> NarrowAsync(RowSelection selection, CancellationToken cancellationToken)
    {
        List<IReadOnlyList<Label>> stored = [];
        using PassMemory.Pass pass = _request.Memory.Begin();
        IAsyncEnumerable<StoredRow> firstRows = _series.MayHaveOthers ? Select(selection, " LIMIT 1", cancellationToken) : AsyncEnumerable.Empty<StoredRow>();
        await foreach (StoredRow row in firstRows.ConfigureAwait(false))
        {
            _request.Memory.Reserve((long)TagBytes * (row.Tags.Count + 1));
            stored.Add(row.Tags);
        }

        return _series.WithoutOthers(selection, stored);
    }

    public static ulong KeyOf(ulong series, long timeNs, string field) =>
        ValueHash.Combine(series, (ulong)timeNs, XxHash3.HashToUInt64(MemoryMarshal.AsBytes(field.AsSpan())));

    private void Allow() => _allowedRows = MinScannedRows + (ScannedRowsPerRow * rows.Outcome.Extent.Rows);

    private async Task<long> CountChangesAsync(RowSelection selection, CancellationToken cancellationToken)
    {
        long changed = 0;
        await foreach (LineBatch _ in rows.VisitAsync(Hold, cancellationToken).ConfigureAwait(false))
        {
            changed += _values.Count < MaxHeldValues ? 0 : await CompareHeldAsync(selection, cancellationToken).ConfigureAwait(false);
        }

        return changed + await CompareHeldAsync(selection, cancellationToken).ConfigureAwait(false);
    }

    private void Hold(ulong series, long timeNs, string field, ReadOnlySpan<byte> value)
    {
        int capacity = _values.Capacity;
        _values[KeyOf(series, timeNs, field)] = ValueHash.Of(value);
        _valuesRange = _valuesRange.Hull(new TimeRange(timeNs, timeNs));
        if (_values.Capacity > capacity)
        {
            _request.Import.ReserveMemory?.Invoke((long)ValueBytes * (_values.Capacity - capacity));
        }
    }

    private async Task<long> CompareHeldAsync(RowSelection selection, CancellationToken cancellationToken)
    {
        (long changed, StoredRow? last, ulong series) = (0, null, 0);
        await foreach (StoredRow row in Scan(selection.Within(_valuesRange).WithMovedRows(), cancellationToken).ConfigureAwait(false))
        {
            series = row.Tags == last?.Tags ? series : _series.HashOf(row.Tags);
            if (row.TimeNs - 1 == last?.TimeNs && row.Tags.SequenceEqual(last.Tags))
            {
                NoteDifferences(last, row);
            }

            changed += Compare(row, series);
            last = row;
        }

        _values.Clear();
        _valuesRange = TimeRange.None;
        return changed;
    }

    // Returns the number of its values that would change.
    private int Compare(StoredRow row, ulong series)
    {
        int held = _values.Count;
        _rowChanges.Clear();
        for (int i = 0; i < row.Values.Length; i++)
        {
            ulong key = KeyOf(series, row.TimeNs, _request.Stored.TypedFields[i].Name);
            if (row.Values[i].IsNull || !_values.Remove(key, out ulong hash))
            {
                continue;
            }

            ulong stored = ValueHash.Of(row.Values[i]);
            OnCompared?.Invoke(key, stored, hash != stored);
            ChangesOf(i).AddStored(stored);
            if (hash != stored)
            {
                _rowChanges.Add(ChangesOf(i));
            }
        }

        if (_values.Count < held)
        {
            (_comparedRows, _comparedRange) = (_comparedRows + 1, _comparedRange.Hull(new TimeRange(row.TimeNs, row.TimeNs)));
        }

        foreach (FieldChanges changes in _rowChanges)
        {
            changes.Rows++;
            changes.RowsWithOtherChanges += _rowChanges.Count > 1 ? 1 : 0;
        }

        return _rowChanges.Count;
    }

    private void NoteDifferences(StoredRow first, StoredRow second)
    {
        for (int i = 0; i < first.Values.Length; i++)
        {
            if (!first.Values[i].IsNull && !second.Values[i].IsNull && ValueHash.Of(first.Values[i]) != ValueHash.Of(second.Values[i]))
            {
                ChangesOf(i).SeparatesStoredRows = true;
            }
        }
    }

    private FieldChanges ChangesOf(int field) => _changesByIndex[field] ??=
        CollectionsMarshal.GetValueRefOrAddDefault(_changes, _request.Stored.TypedFields[field].Name, out _) ??= new FieldChanges();

    private IAsyncEnumerable<StoredRow> Select(RowSelection selection, string limit, CancellationToken cancellationToken) =>
        selection.Range.IsEmpty || _request.Stored.TypedFields is []
            ? AsyncEnumerable.Empty<StoredRow>()
            : table.SelectAsync($"{_request.Stored.QueryOf(_request.Measurement, selection)} GROUP BY *{limit}", cancellationToken);

    private IAsyncEnumerable<StoredRow> Scan(RowSelection selection, CancellationToken cancellationToken)
    {
        (IReadOnlyList<Label>? Tags, bool IsOther) last = default;
        return _allowedRows < 0 ? AsyncEnumerable.Empty<StoredRow>() : Select(selection, limit: "", cancellationToken).TakeWhile(_ => IsAllowed()).Where(IsOwn);

        bool IsOwn(StoredRow row)
        {
            last = row.Tags == last.Tags ? last : (row.Tags, _series.IsOther(row.Tags));
            return !last.IsOther;
        }

        bool IsAllowed()
        {
            _isExact &= --_allowedRows >= 0;
            return _allowedRows >= 0;
        }
    }
}
