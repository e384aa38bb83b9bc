using Tsdb.Model.Time;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>The spellings and lengths of <see cref="LineProtocolPrecision"/>.</summary>
internal static class LineProtocolPrecisions
{
    private const long SecondsOf2000 = 946_684_800;
    private const long SecondsPerDay = 86_400;

    /// <summary>The values that the v1 endpoint accepts, for error messages.</summary>
    public const string V1Spellings = "n, ns, u, us, µ, ms, s, m or h";

    /// <summary>The values that the v2 endpoint accepts, for error messages.</summary>
    public const string V2Spellings = "ns, us, ms or s";

    /// <summary>Reads the precision parameter of the v1 endpoint; null and empty mean nanoseconds.</summary>
    /// <returns>False when the spelling is not one of <see cref="V1Spellings"/>.</returns>
    public static bool TryParseV1(string? text, out LineProtocolPrecision precision)
    {
        LineProtocolPrecision? found = text switch
        {
            null or "" or "n" or "ns" => LineProtocolPrecision.Nanoseconds,
            "u" or "us" or "\u00B5" or "\u03BC" or "\u00B5s" or "\u03BCs" => LineProtocolPrecision.Microseconds, // micro sign and Greek mu
            "ms" => LineProtocolPrecision.Milliseconds,
            "s" => LineProtocolPrecision.Seconds,
            "m" => LineProtocolPrecision.Minutes,
            "h" => LineProtocolPrecision.Hours,
            _ => null,
        };
        precision = found.GetValueOrDefault();
        return found is not null;
    }

    /// <summary>Reads the precision parameter of the v2 endpoint; null and empty mean nanoseconds.</summary>
    /// <returns>False when the spelling is not one of <see cref="V2Spellings"/>.</returns>
    public static bool TryParseV2(string? text, out LineProtocolPrecision precision)
    {
        precision = LineProtocolPrecision.Nanoseconds;
        return text is null or "" or "ns" or "us" or "ms" or "s" && TryParseV1(text, out precision);
    }

    /// <summary>
    /// Detects the unit of a timestamp: seconds, milliseconds or microseconds if that gives a date from 2000 to tomorrow, otherwise nanoseconds.
    /// </summary>
    /// <param name="timestamp">The timestamp.</param>
    /// <param name="nowNs">The time now, in nanoseconds since the Unix epoch; tomorrow ends at midnight UTC.</param>
    /// <remarks>The result is unambiguous: the units differ by a factor of 1,000, and the date range spans less than a factor of 10.</remarks>
    public static LineProtocolPrecision Detect(long timestamp, long nowNs)
    {
        long endOfTomorrow = ((nowNs / Timestamps.NsPerSecond / SecondsPerDay) + 2) * SecondsPerDay;
        long unitsPerSecond = 1;
        ReadOnlySpan<LineProtocolPrecision> units = [LineProtocolPrecision.Seconds, LineProtocolPrecision.Milliseconds, LineProtocolPrecision.Microseconds];
        foreach (LineProtocolPrecision unit in units)
        {
            if (timestamp >= SecondsOf2000 * unitsPerSecond && timestamp < endOfTomorrow * unitsPerSecond)
            {
                return unit;
            }

            unitsPerSecond *= 1000;
        }

        return LineProtocolPrecision.Nanoseconds;
    }

    /// <summary>Nanoseconds in one unit of <paramref name="precision"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The precision is not a defined value.</exception>
    public static long NsPerUnit(LineProtocolPrecision precision) => precision switch
    {
        LineProtocolPrecision.Nanoseconds => 1,
        LineProtocolPrecision.Microseconds => Timestamps.NsPerMicrosecond,
        LineProtocolPrecision.Milliseconds => Timestamps.NsPerMillisecond,
        LineProtocolPrecision.Seconds => Timestamps.NsPerSecond,
        LineProtocolPrecision.Minutes => 60 * Timestamps.NsPerSecond,
        LineProtocolPrecision.Hours => 3600 * Timestamps.NsPerSecond,
        _ => throw new ArgumentOutOfRangeException(nameof(precision)),
    };
}
