using System.Runtime.InteropServices;
using System.Text;
using Tsdb.Model.Collections;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>Remembers the latest records of one open database or client, so that none overwrites another by accident. Thread-safe.</summary>
/// <remarks>A record claims its series and time before it is stored. Storing takes no lock here, so threads still write in parallel.</remarks>
internal sealed class DuplicateGuard
{
    private const int ComparedRecords = 100_000;

    private readonly Lock _gate = new(); // guards all fields
    private readonly RecentPoints _points = new(ComparedRecords);
    private readonly Dictionary<Table, Type> _namingTypes = [];
    private (string? Database, Type? Type) _lastNaming;

    // Each point has the number of its era in place of the bits of its fields. One of an earlier era may have been deleted.
    private ulong _era = 1;

    /// <exception cref="ArgumentException">The value is not defined.</exception>
    public static TsdbDuplicates Checked(TsdbDuplicates duplicates, string parameter) => duplicates is >= TsdbDuplicates.Reject and <= TsdbDuplicates.Overwrite
        ? duplicates
        : throw new ArgumentException($"{duplicates} is not a value of {nameof(TsdbDuplicates)}.", parameter);

    /// <summary>Returns the error for a line whose time is taken.</summary>
    public static TsdbRecordException Rejection(RecordLine line, string outcome) => new(
        $"{outcome} It would overwrite an earlier one of {Encoding.UTF8.GetString(line.SeriesKey)} at {Timestamps.ToText(line.TimestampNs)}. " +
        "Add a tag that tells them apart. Or give its type [TsdbDuplicates(TsdbDuplicates.Keep)] to store both, or Overwrite to replace the earlier one. " +
        "WriteRecordsAsync and WriteRow have the option Duplicates for that.")
    {
        ErrorCode = TsdbErrorCode.DuplicateRecord,
    };

    public static ulong SeriesOf(RecordLine line, string database) => Hash(line.SeriesKey, Hash(MemoryMarshal.AsBytes(database.AsSpan()), 0));

    /// <summary>Passes a single record to <paramref name="store"/>. One that is kept beside another moves to a later nanosecond first.</summary>
    /// <exception cref="ArgumentException">Another type has the same name.</exception>
    /// <exception cref="TsdbRecordException">The record would overwrite a different one.</exception>
    public void Write<TTarget>(RecordLine line, string database, TTarget target, Action<TTarget, string, RecordLine> store)
    {
        ulong series = SeriesOf(line, database);
        PointUse replaced = default;
        if (line.Duplicates == TsdbDuplicates.Keep)
        {
            MoveToFreeTime(line, database, series);
        }
        else if (!TryClaim(line, database, series, out replaced))
        {
            throw Rejection(line, "The record was rejected.");
        }

        try
        {
            store(target, database, line);
        }
        catch
        {
            // The caller may correct the record, and write it again.
            lock (_gate)
            {
                _points.Set(series, line.TimestampNs, replaced);
            }

            throw;
        }
    }

    /// <summary>Claims the time of a line. Returns false if a different record has it, unless the line may overwrite that.</summary>
    /// <exception cref="ArgumentException">Another type has the same name.</exception>
    public bool TryClaim(RecordLine line, string database, ulong series, out PointUse replaced)
    {
        ulong content = Hash(line.Fields, 0);
        lock (_gate)
        {
            ClaimMeasurement(line, database);
            replaced = _points.Find(series, line.TimestampNs);

            // A line that is kept only moves on, so it also avoids a record that may have been deleted.
            bool isTaken = line.Duplicates == TsdbDuplicates.Keep ? replaced.Fields != 0 : replaced.Fields == _era;
            if (isTaken && replaced.Content != content && line.Duplicates != TsdbDuplicates.Overwrite)
            {
                return false;
            }

            _points.Set(series, line.TimestampNs, new PointUse(_era, content));
            return true;
        }
    }

    /// <summary>Lets records replace those so far, because some of these have been deleted, or were never stored.</summary>
    public void ReleaseAll()
    {
        lock (_gate)
        {
            _era++;
        }
    }

    // The 32 bits of HashCode would collide among 100,000 series with one time.
    private static ulong Hash(ReadOnlySpan<byte> bytes, ulong seed)
    {
        ulong hash = Mix(seed ^ (uint)bytes.Length);
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            hash = Mix(hash ^ MemoryMarshal.Read<ulong>(bytes));
        }

        ulong rest = 0;
        foreach (byte next in bytes)
        {
            rest = (rest << 8) | next;
        }

        return Mix(hash ^ rest);

        static ulong Mix(ulong value) => Math.BigMul(value, 0x9E3779B97F4A7C15, out ulong low) ^ low;
    }

    private void MoveToFreeTime(RecordLine line, string database, ulong series)
    {
        ulong content = Hash(line.Fields, 0);
        lock (_gate)
        {
            ClaimMeasurement(line, database);
            line.MoveTo(_points.Take(series, line.TimestampNs, new PointUse(_era, content)));
        }
    }

    // Boiler.Status and Fan.Status would both write the measurement "status", and each would read the rows of the other as its own.
    private void ClaimMeasurement(RecordLine line, string database)
    {
        if (line.NamingType is not { } type || (type == _lastNaming.Type && database == _lastNaming.Database))
        {
            return;
        }

        ref Type? first = ref CollectionsMarshal.GetValueRefOrAddDefault(_namingTypes, new Table(database, type.Name), out _);
        first ??= type;
        if (first != type && first.FullName != type.FullName) // a plugin that is loaded again has new types
        {
            throw new ArgumentException(
                $"The types {first.FullName} and {type.FullName} would share the measurement \"{RecordType.MeasurementOf(type)}\". " +
                "Give one of them a [TsdbMeasurement] with another name, or with that name if they are meant to share it.");
        }

        _lastNaming = (database, type);
    }

    private readonly record struct Table(string Database, string TypeName);
}
