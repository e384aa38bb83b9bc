using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>A timestamp or duration in an SQL result.</summary>
/// <param name="Nanoseconds">The exact value. .NET's types count in 100 ns.</param>
/// <param name="Value">The <see cref="DateTimeOffset"/> or <see cref="TimeSpan"/>.</param>
internal sealed record TimeCell(long Nanoseconds, object Value)
{
    private const int MaxOffsetMinutes = 14 * 60;

    /// <inheritdoc cref="ResultColumnType.HasZone"/>
    public bool HasZone { get; private init; }

    public static TimeCell Timestamp(long timeNs) => new(timeNs, Timestamps.ToDateTimeOffset(timeNs));

    /// <summary>Returns a time in a zone. A historical offset is reduced to one that a <see cref="DateTimeOffset"/> can have, at the same instant.</summary>
    public static TimeCell Timestamp(long timeNs, int offsetSeconds) =>
        new(timeNs, Timestamps.ToDateTimeOffset(timeNs).ToOffset(TimeSpan.FromMinutes(Math.Clamp(offsetSeconds / 60, -MaxOffsetMinutes, MaxOffsetMinutes))))
        {
            HasZone = true,
        };

    /// <summary>Returns a date, which needs no <see cref="TimeCell"/> to be exact.</summary>
    /// <exception cref="TsdbSqlException">.NET has no such date.</exception>
    public static DateOnly Date(long daysSinceEpoch)
    {
        long day = daysSinceEpoch + DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;
        return day >= 0 && day <= DateOnly.MaxValue.DayNumber
            ? DateOnly.FromDayNumber((int)day)
            : throw new TsdbSqlException("The result has a date that is out of range: its year must be from 1 to 9999.");
    }

    public static TimeCell Duration(long lengthNs) => new(lengthNs, new TimeSpan(lengthNs / TimeSpan.NanosecondsPerTick));

    /// <summary>Returns a time or date in the form that suits a type, and any other cell unchanged.</summary>
    public static object Adapt(object cell, Type type) => cell switch
    {
        TimeCell time when type == typeof(long) => time.Nanoseconds,
        TimeCell { Value: DateTimeOffset { TimeOfDay.Ticks: 0 } midnight } when type == typeof(DateOnly) => DateOnly.FromDateTime(midnight.DateTime),
        TimeCell { HasZone: true, Value: DateTimeOffset local } when type == typeof(DateTime) => local.DateTime, // in UTC, October would start in September
        TimeCell time => time.Value,
        DateOnly date when type == typeof(DateTimeOffset) || type == typeof(DateTime) => new DateTimeOffset(date, TimeOnly.MinValue, TimeSpan.Zero),
        _ => cell,
    };
}
