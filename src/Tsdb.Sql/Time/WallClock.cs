using NodaTime;

namespace Tsdb.Sql.Time;

/// <summary>Calendar arithmetic on nanoseconds. A null zone is UTC. Results out of range throw <see cref="OverflowException"/>.</summary>
internal static class WallClock
{
    public const long SecondNs = 1_000_000_000;
    public const long MinuteNs = 60 * SecondNs;
    public const long HourNs = 60 * MinuteNs;
    public const long DayNs = 24 * HourNs;

    private const int EpochDay = 719_162;
    private const int MaxMonths = 12 * 600; // more than the range of timestamps, and within that of DateOnly

    public static long FloorDivide(long value, long divisor) => value >= 0 ? value / divisor : ((value + 1) / divisor) - 1;

    public static long Modulo(long value, long divisor) => value - (FloorDivide(value, divisor) * divisor);

    public static DateOnly DateOf(long localNs) => DateOnly.FromDayNumber(EpochDay + (int)FloorDivide(localNs, DayNs));

    public static long StartOf(DateOnly date) => checked((date.DayNumber - EpochDay) * DayNs);

    public static long AddMonths(long localNs, long months) =>
        Math.Abs(months) > MaxMonths ? throw new OverflowException() : checked(StartOf(DateOf(localNs).AddMonths((int)months)) + Modulo(localNs, DayNs));

    public static long OffsetNs(long timeNs, DateTimeZone? zone) => zone?.GetUtcOffset(InstantOf(timeNs)).Nanoseconds ?? 0;

    public static long ToLocal(long timeNs, DateTimeZone? zone) => checked(timeNs + OffsetNs(timeNs, zone));

    /// <summary>Takes the earlier of two equal local times, and moves a skipped one forward.</summary>
    public static long ToUtc(long localNs, DateTimeZone? zone) =>
        checked(localNs - (zone?.MapLocal(InstantOf(localNs).InUtc().LocalDateTime).EarlyInterval.WallOffset.Nanoseconds ?? 0));

    /// <summary>Returns the times around one in which the zone's offset stays the same. The end is exclusive.</summary>
    public static (long StartNs, long EndNs) OffsetPeriod(long timeNs, DateTimeZone? zone)
    {
        NodaTime.TimeZones.ZoneInterval? period = zone?.GetZoneInterval(InstantOf(timeNs));
        return (period is { HasStart: true } ? NsOf(period.Start) : long.MinValue, period is { HasEnd: true } ? NsOf(period.End) : long.MaxValue);
    }

    private static long NsOf(Instant instant) => long.CreateSaturating((Int128)instant.ToUnixTimeSeconds() * SecondNs);

    private static Instant InstantOf(long timeNs) => Instant.FromUnixTimeSeconds(FloorDivide(timeNs, SecondNs));
}
