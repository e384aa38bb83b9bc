using System.Globalization;

namespace Tsdb.Model.Time;

/// <summary>Conversions between the engine's nanoseconds and the units of clients and chunks.</summary>
internal static class Timestamps
{
    /// <summary>
    /// The earliest timestamp clients may write, as in InfluxDB: 1677-09-21T00:12:43.145224194Z. Earlier values are reserved for an unbounded start, and no
    /// left-open window could contain them.
    /// </summary>
    public const long EarliestNs = long.MinValue + 2;

    /// <summary>
    /// The latest timestamp clients may write, as in InfluxDB: 2262-04-11T23:47:16.854775806Z. The next value is reserved for an unbounded end.
    /// </summary>
    public const long LatestNs = long.MaxValue - 1;

    /// <summary>Nanoseconds in a microsecond.</summary>
    public const long NsPerMicrosecond = 1_000;

    /// <summary>Nanoseconds in a millisecond.</summary>
    public const long NsPerMillisecond = 1_000_000;

    /// <summary>Nanoseconds in a second.</summary>
    public const long NsPerSecond = 1_000_000_000;

    /// <summary>Nanoseconds in one of <paramref name="unit"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The unit is not a defined value.</exception>
    public static long NsPer(TimeUnit unit) => unit switch
    {
        TimeUnit.Nanoseconds => 1,
        TimeUnit.Microseconds => NsPerMicrosecond,
        TimeUnit.Milliseconds => NsPerMillisecond,
        TimeUnit.Seconds => NsPerSecond,
        _ => throw new ArgumentOutOfRangeException(nameof(unit)),
    };

    /// <summary>Whole milliseconds at or before <paramref name="timestampNs"/> (rounded toward negative infinity).</summary>
    public static long ToMilliseconds(long timestampNs)
    {
        long quotient = timestampNs / NsPerMillisecond;
        return timestampNs % NsPerMillisecond < 0 ? quotient - 1 : quotient;
    }

    /// <summary>Converts <paramref name="milliseconds"/> to nanoseconds, saturating at the limits of the 64-bit range.</summary>
    public static long FromMilliseconds(long milliseconds) => milliseconds switch
    {
        > long.MaxValue / NsPerMillisecond => long.MaxValue,
        < long.MinValue / NsPerMillisecond => long.MinValue,
        _ => milliseconds * NsPerMillisecond,
    };

    /// <summary>Adds two values, saturating at the limits of the 64-bit range.</summary>
    public static long AddSaturating(long timestampNs, long deltaNs)
    {
        long sum = unchecked(timestampNs + deltaNs);
        return ((timestampNs ^ sum) & (deltaNs ^ sum)) < 0 ? (deltaNs < 0 ? long.MinValue : long.MaxValue) : sum;
    }

    /// <summary>Nanoseconds since the Unix epoch of <paramref name="time"/>.</summary>
    /// <exception cref="OverflowException">The time is outside 1677-09-21 to 2262-04-11, the range of a signed 64-bit count.</exception>
    public static long FromDateTimeOffset(DateTimeOffset time) =>
        time.UtcTicks - DateTime.UnixEpoch.Ticks is >= long.MinValue / 100 and <= long.MaxValue / 100 and var ticks
            ? ticks * 100
            : throw new OverflowException($"The time {time:O} is outside the range of timestamps, 1677-09-21 to 2262-04-11.");

    /// <summary>Converts <paramref name="timestampNs"/> to a <see cref="DateTimeOffset"/>, truncated to its 100 ns resolution.</summary>
    public static DateTimeOffset ToDateTimeOffset(long timestampNs) =>
        new(DateTime.UnixEpoch.Ticks + Math.DivRem(timestampNs, 100, out long rest) - (rest < 0 ? 1 : 0), TimeSpan.Zero);

    /// <summary>Formats a timestamp as RFC 3339 with nanosecond precision, omitting trailing zeros.</summary>
    public static string ToText(long timestampNs)
    {
        long restNs = timestampNs % NsPerSecond;
        restNs += restNs < 0 ? NsPerSecond : 0;
        string second = ToDateTimeOffset(timestampNs).ToString("yyyy-MM-dd'T'HH:mm:ss", CultureInfo.InvariantCulture);
        return restNs == 0 ? $"{second}Z" : $"{second}.{restNs.ToString("D9", CultureInfo.InvariantCulture).TrimEnd('0')}Z";
    }
}
