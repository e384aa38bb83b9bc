using System.Text;
using Tsdb.Model.Collections;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>Applies a <see cref="TsdbDuplicates"/> to a sequence of lines. Not thread-safe.</summary>
/// <param name="window">The number of earlier lines with which a line is compared, at least.</param>
internal sealed class DuplicateGuard(int window)
{
    private readonly RecentPoints _times = new(window);

    /// <summary>Returns the treatment that a type asks for; null if it has none.</summary>
    public static TsdbDuplicates? OfType(Type type) => RecordAttributes.Find<TsdbDuplicatesAttribute>(type)?.Duplicates;

    /// <exception cref="ArgumentException">The value is not defined.</exception>
    public static TsdbDuplicates Checked(TsdbDuplicates duplicates, string parameter) => duplicates is >= TsdbDuplicates.Reject and <= TsdbDuplicates.Overwrite
        ? duplicates
        : throw new ArgumentException($"{duplicates} is not a value of {nameof(TsdbDuplicates)}.", parameter);

    /// <summary>Returns the error for a line that <see cref="TryAdmit"/> has rejected.</summary>
    public static TsdbRecordException Rejection(RecordLine line, string outcome) => new(
        $"{outcome} It would overwrite an earlier one of {Describe(line)}. Add a tag that tells them apart, or set the option Duplicates to Keep or Overwrite.")
    {
        ErrorCode = TsdbErrorCode.DuplicateRecord,
    };

    public static string Describe(RecordLine line) => $"{Encoding.UTF8.GetString(line.SeriesKey)} at {Timestamps.ToText(line.TimestampNs)}";

    // FNV-1a. The 32 bits of HashCode would collide among 100,000 series with one time.
    public static ulong SeriesOf(RecordLine line, string? database = null)
    {
        ulong hash = 0xCBF29CE484222325 ^ (database is null ? 0 : unchecked((uint)database.GetHashCode(StringComparison.Ordinal)));
        foreach (byte next in line.SeriesKey)
        {
            hash = unchecked((hash ^ next) * 0x100000001B3);
        }

        return hash;
    }

    public bool IsTaken(RecordLine line, ulong series) => _times.Find(series, line.TimestampNs).Fields != 0;

    /// <summary>Returns false if a line must be rejected. A line that is kept may move to a later nanosecond.</summary>
    public bool TryAdmit(RecordLine line, ulong series, TsdbDuplicates duplicates)
    {
        long freeNs = duplicates == TsdbDuplicates.Overwrite ? line.TimestampNs : _times.Take(series, line.TimestampNs, PointUse.Whole);
        if (freeNs != line.TimestampNs && duplicates == TsdbDuplicates.Keep)
        {
            line.MoveTo(freeNs);
        }

        return freeNs == line.TimestampNs;
    }
}
