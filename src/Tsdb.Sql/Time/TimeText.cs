using System.Globalization;
using NodaTime;

namespace Tsdb.Sql.Time;

/// <summary>Reads and writes times as Arrow does.</summary>
internal static class TimeText
{
    private const int DateLength = 10;
    private const int FractionDigits = 9;

    private static readonly string[] ClockFormats = ["HH:mm:ss", "HH:mm", "HHmmss"];
    private static readonly string[] OffsetFormats = [@"hh\:mm", "hhmm", "hh"];

    public static string Timestamp(long timeNs, DateTimeZone? zone)
    {
        long offsetNs = WallClock.OffsetNs(timeNs, zone);
        string suffix = zone is null ? "" : "Z";
        return ClockOf(timeNs, zone).ToString("s", CultureInfo.InvariantCulture) + Fraction(timeNs) + (offsetNs == 0 ? suffix : Offset(offsetNs, ":"));
    }

    public static string Date(long days) => DateTime.UnixEpoch.AddDays(days).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    /// <summary>Writes ISO 8601, in seconds.</summary>
    public static string Duration(long ns) =>
        ns == 0 ? "P0D" : FormattableString.Invariant($"{(ns < 0 ? "-" : "")}PT{Math.Abs((decimal)ns) / WallClock.SecondNs:0.#########}S");

    /// <summary>Returns the local time in whole seconds.</summary>
    public static DateTime ClockOf(long timeNs, DateTimeZone? zone) =>
        DateTime.UnixEpoch.AddSeconds(WallClock.FloorDivide(timeNs, WallClock.SecondNs) + (WallClock.OffsetNs(timeNs, zone) / WallClock.SecondNs));

    public static string Nanoseconds(long timeNs) => WallClock.Modulo(timeNs, WallClock.SecondNs).ToString("D9", CultureInfo.InvariantCulture);

    /// <summary>Returns the point and 3, 6 or 9 digits; nothing for a whole second.</summary>
    public static string Fraction(long timeNs)
    {
        string digits = Nanoseconds(timeNs);
        int length = (digits.AsSpan().TrimEnd('0').Length + 2) / 3 * 3;
        return length == 0 ? "" : "." + digits[..length];
    }

    public static string Offset(long offsetNs, string separator)
    {
        long minutes = Math.Abs(offsetNs) / WallClock.MinuteNs;
        return FormattableString.Invariant($"{(offsetNs < 0 ? '-' : '+')}{minutes / 60:D2}{separator}{minutes % 60:D2}");
    }

    /// <summary>Returns the zone with an IANA name or an offset; null if there is none.</summary>
    public static DateTimeZone? ParseZone(string name) => name switch
    {
        "Z" or "z" or "UTC" or "utc" => DateTimeZone.Utc,
        ['+' or '-', .. var digits] => TimeSpan.TryParseExact(digits, OffsetFormats, CultureInfo.InvariantCulture, out TimeSpan span) && span.TotalHours <= 14
            ? DateTimeZone.ForOffset(NodaTime.Offset.FromTimeSpan(name[0] == '-' ? -span : span))
            : null,
        _ => DateTimeZoneProviders.Tzdb.GetZoneOrNull(name),
    };

    /// <summary>Reads a date with an optional time and zone, which defaults to the given one. Returns null if it is invalid or out of range.</summary>
    public static long? Parse(ReadOnlySpan<char> text, DateTimeZone? zone) =>
        ParseClock(text, ref zone) is { } localNs && localNs == (long)localNs ? WallClock.ToUtc((long)localNs, zone) : null;

    /// <summary>Returns -1 for a time before the range of timestamps, 1 for one after it, and 0 for any other text.</summary>
    public static int SideOfRange(ReadOnlySpan<char> text)
    {
        DateTimeZone? zone = null;
        return ParseClock(text, ref zone) is { } localNs && localNs != (long)localNs ? Int128.Sign(localNs) : 0;
    }

    private static Int128? ParseClock(ReadOnlySpan<char> text, ref DateTimeZone? zone)
    {
        if (text.Length < DateLength || !DateOnly.TryParseExact(text[..DateLength], "yyyy-MM-dd", CultureInfo.InvariantCulture, default, out DateOnly date))
        {
            return null;
        }

        text = text[DateLength..];
        TimeOnly clock = default;
        if (!text.IsEmpty && !(text[0] is 'T' or 't' or ' '
            && TimeOnly.TryParseExact(Take(ref text, ':'), ClockFormats, CultureInfo.InvariantCulture, 0, out clock)))
        {
            return null;
        }

        string fraction = text is ['.', >= '0' and <= '9', ..] ? Take(ref text, '9').ToString() : "";
        if (!text.IsEmpty && (zone = ParseZone(text.Trim().ToString())) is null)
        {
            return null;
        }

        return ((Int128)(date.ToDateTime(clock) - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick)
            + int.Parse(fraction.PadRight(FractionDigits, '0').AsSpan(0, FractionDigits), CultureInfo.InvariantCulture);
    }

    // Skips a separator, and takes the characters from '0' to the given one.
    private static ReadOnlySpan<char> Take(scoped ref ReadOnlySpan<char> text, char last)
    {
        int length = text[1..].IndexOfAnyExceptInRange('0', last);
        ReadOnlySpan<char> taken = length < 0 ? text[1..] : text.Slice(1, length);
        text = text[(1 + taken.Length)..];
        return taken;
    }
}
