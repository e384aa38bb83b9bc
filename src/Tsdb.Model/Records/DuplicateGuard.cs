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
    private const int MaxDeletions = 1000;
    private const int MaxFailedCalls = 1000;

    private readonly Lock _gate = new(); // guards all fields
    private readonly RecentPoints _points = new(ComparedRecords);
    private readonly Dictionary<Table, Type> _namingTypes = [];
    private readonly List<(ulong Era, DeletionScope Scope)> _deletions = []; // each with the era that it ended, the oldest first
    private readonly List<KeptRecords> _failedCalls = []; // the oldest first
    private (string? Database, Type? Type) _lastNaming;

    // Each point has the number of its era in place of the bits of its fields. Each deletion ends an era.
    private ulong _era = 1;
    private ulong _releasedEra; // any point up to this era may have been deleted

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

    /// <summary>Returns a hash of the series, time and fields of a line.</summary>
    public static ulong IdentityOf(RecordLine line, ulong series) => Hash(line.Fields, series + (ulong)line.TimestampNs);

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

    /// <summary>Claims the time of a line. Returns false if a different record has it, and the line rejects duplicates.</summary>
    /// <exception cref="ArgumentException">Another type has the same name.</exception>
    public bool TryClaim(RecordLine line, string database, ulong series, out PointUse replaced)
    {
        ulong content = Hash(line.Fields, 0);
        lock (_gate)
        {
            ClaimMeasurement(line, database);
            replaced = _points.Find(series, line.TimestampNs);
            bool differs = replaced.Fields > _releasedEra && replaced.Content != content;
            if (differs && line.Duplicates == TsdbDuplicates.Reject && !MayBeDeleted(line, replaced.Fields))
            {
                return false;
            }

            _points.Set(series, line.TimestampNs, new PointUse(_era, content));
            return true;
        }
    }

    /// <summary>Claims the first free time at or after that of a line, and moves the line there. It also avoids records that may be deleted.</summary>
    /// <exception cref="ArgumentException">Another type has the same name.</exception>
    public void MoveToFreeTime(RecordLine line, string database, ulong series)
    {
        ulong content = Hash(line.Fields, 0);
        lock (_gate)
        {
            ClaimMeasurement(line, database);
            line.MoveTo(_points.Take(series, line.TimestampNs, new PointUse(_era, content)));
        }
    }

    /// <summary>Lets records replace those so far, because some of these have been deleted, or were never stored.</summary>
    public void ReleaseAll() => Release(DeletionScope.All);

    /// <summary>Lets records replace those so far that a deletion may have removed.</summary>
    public void Release(DeletionScope scope)
    {
        lock (_gate)
        {
            _deletions.Add((_era++, scope));
            if (_deletions.Count > MaxDeletions)
            {
                _releasedEra = _deletions[0].Era;
                _deletions.RemoveAt(0);
            }
        }
    }

    /// <summary>Returns the records of the failed call that started with the same record, or else new ones.</summary>
    public KeptRecords StartCall(ulong firstRecord)
    {
        KeptRecords? failed;
        lock (_gate)
        {
            failed = _failedCalls.Find(call => call.First == firstRecord);
            if (failed is null)
            {
                return new KeptRecords(firstRecord);
            }

            _failedCalls.Remove(failed);
        }

        failed.StartRepetition();
        return failed;
    }

    /// <summary>Remembers a call that may have stored some of its records, until it is repeated.</summary>
    public void AddFailedCall(KeptRecords call)
    {
        lock (_gate)
        {
            _failedCalls.Add(call);
            while (_failedCalls.Count > MaxFailedCalls || _failedCalls.Sum(failed => failed.Count) > KeptRecords.MaxCount)
            {
                _failedCalls.RemoveAt(0);
            }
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

    private bool MayBeDeleted(RecordLine line, ulong writtenEra)
    {
        for (int i = _deletions.Count - 1; i >= 0 && _deletions[i].Era >= writtenEra; i--)
        {
            if (_deletions[i].Scope.Includes(line))
            {
                return true;
            }
        }

        return false;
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
