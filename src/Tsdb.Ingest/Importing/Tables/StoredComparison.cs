using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Converting;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>What a table holds where an import would write.</summary>
/// <param name="Rows">The rows that replacing would delete.</param>
/// <param name="Range">Their times.</param>
/// <param name="ChangedValues">The stored values that the import would otherwise overwrite with other ones.</param>
/// <param name="IsExact">False if both are lower bounds, because the table has far more rows there than the import.</param>
internal sealed record StoredOverlap(long Rows, TimeRange Range, long ChangedValues, bool IsExact);

/// <summary>Compares the rows of an import with the stored ones, in bounded memory. Single use; not thread-safe.</summary>
internal sealed class StoredComparison(IStoredTable table, CheckedTable rows)
{
    private const int MaxHeldValues = 400_000;
    private const int ValueBytes = 28;
    private const int TagBytes = 100;
    private const long MinScannedRows = 1_000_000;
    private const int ScannedRowsPerRow = 4;

    private readonly TableRequest _request = rows.Mapping.Request;
    private readonly ImportedSeries _series = new(rows);
    private readonly Dictionary<ulong, ulong> _values = []; // hashes of the import's values, by a hash of their series, time and field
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
        return new StoredOverlap(count, range, changed, _isExact);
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
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes<ulong>([series, (ulong)timeNs, XxHash3.HashToUInt64(MemoryMarshal.AsBytes(field.AsSpan()))]));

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
        (long changed, IReadOnlyList<Label>? tags, ulong series) = (0, null, 0);
        await foreach (StoredRow row in Scan(selection.Within(_valuesRange), cancellationToken).ConfigureAwait(false))
        {
            (series, tags) = (row.Tags == tags ? series : _series.HashOf(row.Tags), row.Tags);
            for (int i = 0; i < row.Values.Length; i++)
            {
                ulong key = KeyOf(series, row.TimeNs, _request.Stored.TypedFields[i].Name);
                if (!row.Values[i].IsNull && _values.Remove(key, out ulong hash))
                {
                    ulong stored = ValueHash.Of(row.Values[i]);
                    changed += hash == stored ? 0 : 1;
                    OnCompared?.Invoke(key, stored, hash != stored);
                }
            }
        }

        _values.Clear();
        _valuesRange = TimeRange.None;
        return changed;
    }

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
