using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Converting;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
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

    // A field with strings and numbers is read as each.
    private (string Name, string Type)[] Fields => field ??=
    [
        .. from types in _request.Stored.Fields
           from type in types.Select(type => type == FieldType.Text || types.Count(other => other != FieldType.Text) == 1 ? type : FieldType.Float64).Distinct()
           select (types.Key, KeywordOf(type)),
    ];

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

    private static string KeywordOf(FieldType type) => type switch
    {
        FieldType.Text => "string",
        FieldType.Bool => "boolean",
        FieldType.Signed64 => "integer",
        FieldType.Unsigned64 => "unsigned",
        _ => "float",
    };

    private static ulong KeyOf(ulong series, long timeNs, string field) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes<ulong>([series, (ulong)timeNs, XxHash3.HashToUInt64(MemoryMarshal.AsBytes(field.AsSpan()))]));

    // Equal numbers are equal values, whatever their types.
    private static ulong HashOf(ReadOnlySpan<byte> value) => value switch
    {
        [(byte)'"', ..] => XxHash3.HashToUInt64(value),
        [(byte)'t', ..] => HashOf(1),
        [(byte)'f', ..] => HashOf(0),
        [.. var digits, (byte)'i' or (byte)'u'] => (ulong)Int128.Parse(digits, CultureInfo.InvariantCulture),
        _ => HashOf(double.Parse(value, CultureInfo.InvariantCulture)),
    };

    private static ulong HashOf(FieldValue value) => value.Type switch
    {
        FieldType.Text => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(LineSyntax.Quote(value.AsString()))),
        FieldType.Bool => HashOf(value.AsBoolean() ? 1 : 0),
        FieldType.Signed64 => (ulong)value.AsInt64(),
        FieldType.Unsigned64 => value.AsUInt64(),
        _ => HashOf(value.AsDouble()),
    };

    private static ulong HashOf(double number) =>
        double.IsInteger(number) && Math.Abs(number) < ulong.MaxValue ? (ulong)(Int128)number : BitConverter.DoubleToUInt64Bits(number);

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
        _values[KeyOf(series, timeNs, field)] = HashOf(value);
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
                if (!row.Values[i].IsNull && _values.Remove(KeyOf(series, row.TimeNs, Fields[i].Name), out ulong hash) && hash != HashOf(row.Values[i]))
                {
                    changed++;
                }
            }
        }

        _values.Clear();
        _valuesRange = TimeRange.None;
        return changed;
    }

    private IAsyncEnumerable<StoredRow> Select(RowSelection selection, string limit, CancellationToken cancellationToken)
    {
        string columns = string.Join(", ", Fields.Select(field => $"{LineSyntax.Quote(field.Name)}::{field.Type}"));
        string times = string.Create(CultureInfo.InvariantCulture, $"time >= {selection.MinTimeNs} AND time <= {selection.MaxTimeNs}");
        string condition = string.Join(" AND ", selection.TagConditions(_request.Stored.Tags).Prepend(times));
        return selection.Range.IsEmpty || Fields is []
            ? AsyncEnumerable.Empty<StoredRow>()
            : table.SelectAsync($"SELECT {columns} FROM {LineSyntax.Quote(_request.Measurement)} WHERE {condition} GROUP BY *{limit}", cancellationToken);
    }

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
