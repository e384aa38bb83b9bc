using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Encodes the records of <c>WriteRecord</c> for one database handle or client, and notices those that overwrite each other. Thread-safe.</summary>
internal sealed class SingleRecords(WriteClock clock, Notices notices)
{
    private const int ComparedRecords = 100_000;
    private const int WatchedSeries = 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<Type> _reported = [];
    private DuplicateGuard? _guard;

    // The last record of each series. Equal times come from one tick of the clock, so a collision that evicts a series costs little.
    private (ulong Series, long TimeNs, int Content)[]? _last;

    /// <summary>Passes the line of a record to <paramref name="store"/>.</summary>
    /// <exception cref="ArgumentException">The type cannot be mapped, or a line cannot hold the record.</exception>
    /// <exception cref="TsdbRecordException">The record is a duplicate, and its type rejects those.</exception>
    public void Write<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T, TTarget>(
        T record, string database, TTarget target, Action<TTarget, string, RecordLine> store)
    {
        using RecordLine line = RecordEncoder<T>.Encode(record, clock, notices);
        ulong series = DuplicateGuard.SeriesOf(line, database);
        TsdbDuplicates? duplicates = typeof(T) == typeof(DictionaryRow) ? ((DictionaryRow)(object)record!).Options.ChosenDuplicates : OfType<T>.Duplicates;
        if (duplicates is null or TsdbDuplicates.Overwrite)
        {
            store(target, database, line);
            if (duplicates is null && IsFirstOverwrite(typeof(T), line, series))
            {
                notices.Report(OverwriteHint(typeof(T), line));
            }

            return;
        }

        // With Reject, the time is taken only once the record is stored, so that a failed call can be repeated.
        lock (_gate)
        {
            _guard ??= new DuplicateGuard(ComparedRecords);
            if (DuplicateGuard.Checked(duplicates.Value, nameof(record)) == TsdbDuplicates.Keep)
            {
                _guard.TryAdmit(line, series, TsdbDuplicates.Keep);
                store(target, database, line);
                return;
            }

            if (_guard.IsTaken(line, series))
            {
                throw DuplicateGuard.Rejection(line, "The record was rejected.");
            }

            store(target, database, line);
            _guard.TryAdmit(line, series, TsdbDuplicates.Reject);
        }
    }

    private static string OverwriteHint(Type type, RecordLine line) =>
        $"{QueryHint.Prefix}A record overwrote a different one of {DuplicateGuard.Describe(line)}. Add a tag that tells them apart, or " +
        (type == typeof(DictionaryRow) ? "set the option Duplicates" : $"give {type.Name} [TsdbDuplicates] with the value") + " Keep, Reject or Overwrite.";

    private bool IsFirstOverwrite(Type type, RecordLine line, ulong series)
    {
        var content = new HashCode();
        content.AddBytes(line.Row);
        (ulong Series, long TimeNs, int Content) next = (series, line.TimestampNs, content.ToHashCode());
        lock (_gate)
        {
            _last ??= new (ulong, long, int)[WatchedSeries];
            (ulong Series, long TimeNs, int Content) previous = _last[series % WatchedSeries];
            _last[series % WatchedSeries] = next;
            return previous.Series == next.Series && previous.TimeNs == next.TimeNs && previous.Content != next.Content && _reported.Add(type);
        }
    }

    private static class OfType<T>
    {
        public static readonly TsdbDuplicates? Duplicates = DuplicateGuard.OfType(typeof(T));
    }
}
