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
    private const int ComparedRecordsOfCall = 1_000_000;
    private const int MaxDeletions = 1000;
    private const int MaxFailedCalls = 1000;

    // A bit in the hash of a record that has overwritten another. The row may have kept fields of that one, so no dictionary can be merged into it.
    private const ulong HasOtherFields = 1;

    private readonly Lock _gate = new(); // guards all fields
    private readonly RecentPoints _points = new(ComparedRecords);
    private readonly RecentFields _fields = new();
    private readonly Dictionary<Table, Type> _namingTypes = [];
    private readonly List<(ulong Era, DeletionScope Scope)> _deletions = []; // each with the last era that it ended, the oldest first
    private readonly List<KeptRecords> _failedCalls = []; // the oldest first
    private (string? Database, Type? Type) _lastNaming;

    // Each point has the number of its era in place of the bits of its fields. Each call has an era of its own, and a deletion ends all eras.
    private ulong _era = 1; // of single records; the lowest that has not ended
    private ulong _lastEra = 1;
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

    public static ulong SeriesOf(RecordLine line, string database) => RecordHash.Of(line.SeriesKey, RecordHash.Of(MemoryMarshal.AsBytes(database.AsSpan()), 0));

    /// <summary>Returns a hash of the series, time and fields of a line.</summary>
    public static ulong IdentityOf(RecordLine line, ulong series) => RecordHash.Of(line.Fields, series + (ulong)line.TimestampNs);

    /// <summary>Passes a single record to <paramref name="store"/>. One that is kept beside another moves to a later nanosecond first.</summary>
    /// <exception cref="ArgumentException">Another type has the same name.</exception>
    /// <exception cref="TsdbRecordException">The record would overwrite a different one.</exception>
    public void Write<TTarget>(RecordLine line, string database, TTarget target, Action<TTarget, string, RecordLine> store)
    {
        ulong series = SeriesOf(line, database);
        if (line.Duplicates == TsdbDuplicates.Keep)
        {
            MoveToFreeTime(line, database, series, call: null);
        }
        else if (!TryClaim(line, database, series, call: null))
        {
            throw Rejection(line, "The record was rejected.");
        }

        try
        {
            store(target, database, line);
        }
        catch
        {
            Withdraw([line.Claim]);
            throw;
        }
    }

    /// <summary>Claims the time of a line. Returns false if it would overwrite another record, and rejects duplicates.</summary>
    /// <exception cref="ArgumentException">Another type has the same name.</exception>
    public bool TryClaim(RecordLine line, string database, ulong series, RecordCall? call)
    {
        ulong own = ContentOf(line);
        lock (_gate)
        {
            ClaimMeasurement(line, database);
            ulong era = Admit(call);
            PointUse earlier = _points.Find(series, line.TimestampNs);
            if (ContentWith(line, own, earlier, call) is not { } content)
            {
                return false;
            }

            _points.Set(series, line.TimestampNs, new PointUse(era, content));

            // A kept record holds its time even if it is rejected, because the repetition of its call will take that time again.
            line.Claim = line.Duplicates == TsdbDuplicates.Keep ? default : new Claim(series, line.TimestampNs, content, earlier);
            return true;
        }
    }

    /// <summary>Claims the first free time at or after that of a line, and moves the line there. It also avoids records that may be deleted.</summary>
    /// <exception cref="ArgumentException">Another type has the same name.</exception>
    public void MoveToFreeTime(RecordLine line, string database, ulong series, RecordCall? call)
    {
        ulong content = ContentOf(line);
        lock (_gate)
        {
            ClaimMeasurement(line, database);
            line.MoveTo(_points.Take(series, line.TimestampNs, new PointUse(Admit(call), content)));
        }
    }

    /// <summary>Undoes the claims of records that were not stored, so that the caller can correct them and write them again.</summary>
    /// <param name="claims">In the order in which they were made.</param>
    public void Withdraw(IReadOnlyList<Claim> claims)
    {
        lock (_gate)
        {
            foreach (Claim claim in claims.Reverse().Where(claim => claim != default))
            {
                if (_points.Find(claim.Series, claim.TimeNs).Content == claim.Content) // otherwise a later record has the row
                {
                    _points.Set(claim.Series, claim.TimeNs, claim.Replaced);
                }
            }
        }
    }

    /// <summary>Gives up the memory that a call has needed.</summary>
    public void EndCall(RecordCall call)
    {
        lock (_gate)
        {
            _points.Narrow(call.ExtraRecords);
        }
    }

    /// <summary>Lets records replace those so far that a deletion may have removed.</summary>
    public void Release(DeletionScope scope)
    {
        lock (_gate)
        {
            _deletions.Add((_lastEra, scope));
            _era = ++_lastEra;
            if (_deletions.Count > MaxDeletions)
            {
                _releasedEra = _deletions[0].Era;
                _deletions.RemoveAt(0);
            }
        }
    }

    /// <summary>Returns the records of the failed call that started with the same record, or else new ones.</summary>
    public KeptRecords KeptRecordsOf(ulong firstRecord)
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

    private static ulong ContentOf(RecordLine line) => RecordHash.Of(line.Fields, 0) & ~HasOtherFields;

    // Returns the era of a record. One of a call also widens the window, so that the call's later records are still compared with it.
    private ulong Admit(RecordCall? call)
    {
        if (call is null)
        {
            return _era;
        }

        if (call.ExtraRecords < ComparedRecordsOfCall)
        {
            call.ExtraRecords++;
            _points.Widen();
        }

        if (call.Era < _era)
        {
            call.Era = ++_lastEra;
        }

        return call.Era;
    }

    // Returns the hash of what a row has once a line is written to it; null if the line must be rejected.
    private ulong? ContentWith(RecordLine line, ulong content, PointUse earlier, RecordCall? call)
    {
        bool rejects = line.Duplicates == TsdbDuplicates.Reject;
        bool isTaken = earlier.Fields > _releasedEra;
        if (isTaken && (earlier.Content & ~HasOtherFields) == content)
        {
            // Two equal records of one call are two readings. An equal record of an earlier call is the same one, so that a call can be repeated.
            return rejects && earlier.Fields == call?.Era ? null : earlier.Content;
        }

        bool isFree = !isTaken || MayBeDeleted(line, earlier.Fields);
        if (!rejects)
        {
            return isFree ? content : content | HasOtherFields;
        }

        if (!line.AddsFields)
        {
            return isFree ? content : null;
        }

        RecentFields.Field[] own = RecentFields.Of(line);
        if ((isFree ? own : _fields.Merge(earlier.Content, own)) is not { } fields)
        {
            return null;
        }

        ulong whole = isFree ? content : (RecordHash.Mix(earlier.Content) + content) & ~HasOtherFields;
        _fields.Add(whole, fields);
        return whole;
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
