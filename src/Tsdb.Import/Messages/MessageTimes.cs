using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Import.Messages;

/// <summary>Finds the time at which the row of a message changes no other row (docs/decisions/0144). One for all patterns; not thread-safe.</summary>
/// <remarks>
/// A row takes the first nanosecond, from its own time on, at which none of its fields has another value. So <c>id=11,celsius=21</c> stays at its time, and
/// <c>id=12,celsius=-18</c> gets the next nanosecond. Values never change, so a message that is delivered again finds the same place.
/// The rows since the last <see cref="Trim"/> are in memory. Storage is read only for a row that is not newer than all stored ones.
/// </remarks>
internal sealed class MessageTimes
{
    private const int RunLength = 1000; // the consecutive nanoseconds that a row tries
    private const int MaxShiftNs = 1_000_000;
    private const int RowsPerRead = 100;
    private const int RowBytes = 128;
    private const int MaxHeldBytes = 4 << 20;
    private const int MaxSeries = 200_000;
    private const long LookbackNs = 24 * 3600 * Timestamps.NsPerSecond; // older rows may be in a storage tier

    private readonly Dictionary<(string Database, string Measurement), Table> _tables = [];
    private readonly Dictionary<(int Series, long TimeNs), Place> _rows = [];
    private readonly List<Series> _held = []; // those with rows in memory
    private int _seriesCount;
    private long _heldBytes;
    private long _message;

    /// <summary>Begins the rows of a message, which stay apart even if they are identical, as in a table that is posted.</summary>
    public void BeginMessage() => _message++;

    /// <summary>Forgets everything, because another node may have stored messages meanwhile.</summary>
    public void Reset()
    {
        _tables.Clear();
        _rows.Clear();
        _held.Clear();
        (_seriesCount, _heldBytes) = (0, 0);
    }

    /// <summary>Frees memory. Call only while all placed rows are stored.</summary>
    public void Trim()
    {
        if (_seriesCount > MaxSeries)
        {
            Reset();
        }
        else if (_heldBytes > MaxHeldBytes)
        {
            _held.ForEach(series => series.Release());
            _held.Clear();
            _rows.Clear();
            _heldBytes = 0;
        }
    }

    /// <summary>Returns the time at which to store a row; null if the millisecond after its own time is full.</summary>
    /// <exception cref="UnreadableTableException">The stored rows cannot be read. The message can be placed again.</exception>
    public async ValueTask<long?> PlaceAsync(string? database, MessageTable table, MessageRow row, CancellationToken cancellationToken)
    {
        if (row.TimeNs > Timestamps.LatestNs - MaxShiftNs)
        {
            return row.TimeNs;
        }

        (string, string) name = (database ?? SchemaNames.DefaultDatabase, table.Measurement);
        if (!_tables.TryGetValue(name, out Table? known))
        {
            _tables[name] = known = new Table(await FindEndAsync(table, row.TimeNs, cancellationToken).ConfigureAwait(false), []);
        }

        Series series = CollectionsMarshal.GetValueRefOrAddDefault(known.Series, HashOf(row.Tags), out _) ??= new Series(++_seriesCount, known.EndNs);
        var values = new RowValues(row.Fields);
        for (int attempt = 0; attempt < 2 * RunLength; attempt++)
        {
            // A device whose clock stands still would make each search longer, so the second run starts at a place that the values decide.
            long shiftNs = attempt < RunLength ? attempt : attempt + (long)(XxHash3.HashToUInt64(row.Fields) % (MaxShiftNs - (2 * RunLength)));
            long timeNs = row.TimeNs + shiftNs;
            if (!series.IsInMemory(timeNs) && Fits(values, _rows.GetValueOrDefault((series.Id, timeNs))))
            {
                await ReadAsync(table, row.Tags, series, timeNs, cancellationToken).ConfigureAwait(false);
            }

            if (TryTake(series, timeNs, values))
            {
                return timeNs;
            }
        }

        return null;
    }

    // A sum does not depend on the order of the members.
    private static ulong HashOf(List<Label> tags)
    {
        ulong hash = 0;
        foreach (Label tag in tags)
        {
            long seed = (long)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(tag.Name.AsSpan()));
            hash += XxHash3.HashToUInt64(MemoryMarshal.AsBytes(tag.Value.AsSpan()), seed);
        }

        return hash;
    }

    // Returns a time from which the table has no rows. It spares each new series a query.
    private static async Task<long> FindEndAsync(MessageTable table, long nearNs, CancellationToken cancellationToken)
    {
        StoredColumns columns = await table.Stored.ReadColumnsAsync(cancellationToken).ConfigureAwait(false);
        if (columns.Fields.Count == 0)
        {
            return long.MinValue;
        }

        long fromNs = Math.Max(Timestamps.EarliestNs, Timestamps.AddSaturating(nearNs, -LookbackNs));
        var recent = new RowSelection(fromNs, Timestamps.LatestNs, columns.Tags.ToDictionary(tag => tag, _ => default(string[])));
        try
        {
            string query = $"{columns.QueryOf(table.Measurement, recent)} ORDER BY time DESC LIMIT 1";
            StoredRow? last = await table.Stored.SelectAsync(query, cancellationToken).FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
            return last is null ? fromNs : last.TimeNs + 1;
        }
        catch (UnreadableTableException)
        {
            return long.MaxValue; // as for a limit of queries: each series is then read alone
        }
    }

    private async Task ReadAsync(MessageTable table, List<Label> tags, Series series, long fromNs, CancellationToken cancellationToken)
    {
        StoredColumns columns = await table.Stored.ReadColumnsAsync(cancellationToken).ConfigureAwait(false);
        var values = tags.DistinctBy(tag => tag.Name).ToDictionary(tag => tag.Name, string[]? (tag) => [tag.Value]);
        var later = new RowSelection(fromNs, Timestamps.LatestNs, values);
        bool mayExist = columns.Fields.Count > 0 && tags.TrueForAll(tag => columns.Tags.Contains(tag.Name));
        string query = $"{columns.QueryOf(table.Measurement, later)} LIMIT {RowsPerRead}";
        List<StoredRow> rows = mayExist ? await table.Stored.SelectAsync(query, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false) : [];
        foreach (StoredRow row in rows)
        {
            Hold(series, row.TimeNs, RowBytes * row.Values.Length);
            ref Place place = ref CollectionsMarshal.GetValueRefOrAddDefault(_rows, (series.Id, row.TimeNs), out _);
            place.Values ??= new RowValues([]);
            foreach ((int index, FieldValue value) in row.Values.Index().Where(cell => !cell.Item.IsNull))
            {
                place.Values.Add(columns.TypedFields[index].Name, ValueHash.Of(value));
            }
        }

        series.NoteRead(fromNs, lastNs: rows.Count < RowsPerRead ? null : rows[^1].TimeNs);
    }

    private bool Fits(RowValues values, Place place)
    {
        if (place.Values is not { } present)
        {
            return true;
        }

        return place.Message == _message ? !values.SharesFieldWith(present) : !values.WouldChange(present);
    }

    private bool TryTake(Series series, long timeNs, RowValues values)
    {
        ref Place place = ref CollectionsMarshal.GetValueRefOrAddDefault(_rows, (series.Id, timeNs), out _);
        if (!Fits(values, place))
        {
            return false;
        }

        place.Values?.Add(values);
        place = new Place(place.Values ?? values, _message);
        Hold(series, timeNs, RowBytes + values.SizeBytes);
        return true;
    }

    private void Hold(Series series, long timeNs, int bytes)
    {
        if (series.NewestHeldNs is null)
        {
            _held.Add(series);
        }

        series.NewestHeldNs = Math.Max(series.NewestHeldNs ?? timeNs, timeNs);
        _heldBytes += bytes;
    }

    /// <param name="Values">The row at a time; null for none.</param>
    /// <param name="Message">The last message that has a row there.</param>
    private record struct Place(RowValues? Values, long Message);

    /// <param name="EndNs">It had no rows from this time on when its first message came.</param>
    /// <param name="Series">By a hash of their tags.</param>
    private sealed record Table(long EndNs, Dictionary<ulong, Series> Series);

    // All its rows are in memory from one time on, and in one earlier range that was read.
    private sealed class Series(int id, long completeFromNs)
    {
        private TimeRange _read = TimeRange.None;

        public int Id => id;

        public long? NewestHeldNs { get; set; }

        public bool IsInMemory(long timeNs) => timeNs >= completeFromNs || _read.Contains(timeNs);

        // lastNs is null if there are no further rows.
        public void NoteRead(long fromNs, long? lastNs)
        {
            long startNs = !_read.IsEmpty && fromNs == _read.MaxTimeNs + 1 ? _read.MinTimeNs : fromNs;
            (completeFromNs, _read) = lastNs is { } endNs ? (completeFromNs, new TimeRange(startNs, endNs)) : (startNs, TimeRange.None);
        }

        public void Release() => (completeFromNs, _read, NewestHeldNs) = (Math.Max(completeFromNs, NewestHeldNs!.Value + 1), TimeRange.None, null);
    }
}
