using System.Globalization;
using System.Text;
using NodaTime;
using NodaTime.TimeZones;

namespace Tsdb.Rules.Templates;

/// <summary>A <c>time.Time</c> between the years 1678 and 2262.</summary>
/// <param name="UnixNs">Nanoseconds since 1970.</param>
internal sealed record GoTime(long UnixNs)
{
    private const long SecondNs = GoInteger.SecondNs;

    // The elements of a layout: how Go's reference time looks in each. Of those with a common start the longer comes first.
    private static readonly (string Layout, Func<GoTime, string> Print)[] Elements =
    [
        ("January", As("MMMM")), ("Jan", As("MMM")), ("Monday", As("dddd")), ("Mon", As("ddd")), ("MST", time => time.Period?.Name ?? "UTC"),
        ("2006", As("yyyy")), ("_2006", As("_yyyy")), ("002", time => $"{time.Calendar.DayOfYear:000}"), ("__2", time => $"{time.Calendar.DayOfYear,3}"),
        ("_2", time => $"{time.Calendar.Day,2}"),
        ("01", As("MM")), ("02", As("dd")), ("03", As("hh")), ("04", As("mm")), ("05", As("ss")), ("06", As("yy")), ("15", As("HH")), ("1", As("%M")),
        ("2", As("%d")), ("3", As("%h")), ("4", As("%m")), ("5", As("%s")), ("PM", As("tt")), ("pm", time => time.Calendar.Hour < 12 ? "am" : "pm"),
        .. AsOffset("070000", "+HHmmss"), .. AsOffset("07:00:00", "+HH:mm:ss"), .. AsOffset("0700", "+HHmm"), .. AsOffset("07:00", "+HH:mm"),
        .. AsOffset("07", "+HH"),
    ];

    private static readonly Int128 YearOneNs = (Int128)DateTime.UnixEpoch.Ticks * -100;

    /// <summary>The first instant of the year 1, which stands for no time.</summary>
    public static GoTime Zero { get; } = new(long.MinValue);

    /// <summary>The zone of its calendar; null for UTC.</summary>
    public DateTimeZone? Zone { get; init; }

    /// <summary>True for <see cref="Zero"/> in any zone.</summary>
    public bool IsZero => UnixNs == long.MinValue;

    private ZoneInterval? Period => IsZero ? null : Zone?.GetZoneInterval(Instant.FromUnixTimeSeconds(FloorOf(SecondNs)));

    private Offset Offset => Period?.WallOffset ?? Offset.Zero;

    private long Nanosecond => IsZero ? 0 : ((UnixNs % SecondNs) + SecondNs) % SecondNs;

    private DateTime Calendar => IsZero ? DateTime.MinValue : DateTime.UnixEpoch.AddTicks((Units(SecondNs) + Offset.Seconds) * TimeSpan.TicksPerSecond);

    /// <summary>Converts seconds since 1970, of which Prometheus keeps the milliseconds.</summary>
    public static GoTime FromSeconds(double seconds) => Math.Abs(seconds * 1e9) < long.MaxValue
        ? new GoTime((long)(seconds * 1e9) / 1_000_000 * 1_000_000)
        : throw new ExpansionException(double.IsFinite(seconds)
            ? $"{GoFormatter.Print(seconds)} cannot be represented as a nanoseconds timestamp since it overflows int64"
            : "value is NaN or Inf");

    public override string ToString() => Format("2006-01-02 15:04:05.999999999 -0700 MST");

    /// <summary>Calls a method; returns null if there is none for these arguments.</summary>
    public object? Call(string method, object?[] arguments) => (method, arguments) switch
    {
        ("String", []) => ToString(),
        ("Format", [string layout]) => Format(layout),
        ("UTC" or "Local", []) => this with { Zone = null },
        ("IsZero", []) => IsZero,
        ("IsDST", []) => Period?.Savings.Seconds > 0,
        ("Unix", []) => new GoInteger(Units(SecondNs), "int64"),
        ("UnixMilli", []) => new GoInteger(Units(1_000_000), "int64"),
        ("UnixMicro", []) => new GoInteger(Units(1000), "int64"),
        ("UnixNano", []) => new GoInteger(UnixNs, "int64"),
        ("Year", []) => new GoInteger(Calendar.Year),
        ("Month", []) => new GoInteger(Calendar.Month, GoInteger.Month),
        ("Day", []) => new GoInteger(Calendar.Day),
        ("YearDay", []) => new GoInteger(Calendar.DayOfYear),
        ("Weekday", []) => new GoInteger((int)Calendar.DayOfWeek, GoInteger.Weekday),
        ("Hour", []) => new GoInteger(Calendar.Hour),
        ("Minute", []) => new GoInteger(Calendar.Minute),
        ("Second", []) => new GoInteger(Calendar.Second),
        ("Nanosecond", []) => new GoInteger(Nanosecond),
        ("Add", [GoInteger duration]) => At((Int128)UnixNs + duration.Value),
        ("Add", [double constant]) when double.IsInteger(constant) => At(UnixNs + Int128.CreateSaturating(Math.Clamp(constant, -1e30, 1e30))), // 28800e9
        ("AddDate", [GoInteger years, GoInteger months, GoInteger days]) => AddDate(((Int128)years.Value * 12) + months.Value, days.Value),
        ("Sub", [GoTime other]) => new GoInteger(long.CreateSaturating((Int128)UnixNs - other.UnixNs), GoInteger.Duration),
        ("Round" or "Truncate", [GoInteger unit]) => At(YearOneNs + GoInteger.ToMultiple(UnixNs - YearOneNs, unit.Value, method == "Round")),
        ("Before", [GoTime other]) => UnixNs < other.UnixNs,
        ("After", [GoTime other]) => UnixNs > other.UnixNs,
        ("Equal", [GoTime other]) => UnixNs == other.UnixNs,
        ("Compare", [GoTime other]) => new GoInteger(UnixNs.CompareTo(other.UnixNs)),
        _ => null,
    };

    private static Func<GoTime, string> As(string format) => time => time.Calendar.ToString(format, CultureInfo.InvariantCulture);

    private static (string Layout, Func<GoTime, string> Print)[] AsOffset(string layout, string format) =>
    [
        ($"-{layout}", time => time.Offset.ToString(format, CultureInfo.InvariantCulture)),
        ($"Z{layout}", time => time.Offset == Offset.Zero ? "Z" : time.Offset.ToString(format, CultureInfo.InvariantCulture)),
    ];

    private static ExpansionException OutOfRange() => new("the time is not between the years 1678 and 2262");

    private static (string Layout, Func<GoTime, string> Print)? ElementAt(ReadOnlySpan<char> rest)
    {
        foreach ((string Layout, Func<GoTime, string> Print) element in Elements)
        {
            // "Month" and "Janet" are words, not elements.
            if (rest.StartsWith(element.Layout) && !(element.Layout is "Jan" or "Mon" && rest is [_, _, _, >= 'a' and <= 'z', ..]))
            {
                return element;
            }
        }

        return null;
    }

    private GoTime At(Int128 unixNs) => Int128.Abs(unixNs) <= long.MaxValue ? this with { UnixNs = (long)unixNs } : throw OutOfRange();

    private long Units(long unitNs) => IsZero ? (long)(YearOneNs / unitNs) : FloorOf(unitNs);

    private long FloorOf(long unitNs) => (UnixNs / unitNs) - (UnixNs % unitNs < 0 ? 1 : 0);

    // Days beyond the end of a month carry over into the next. The time of day stays, also if the offset changes.
    private GoTime AddDate(Int128 months, long days)
    {
        DateTime first = Calendar.AddDays(1 - Calendar.Day);
        Int128 ticks = Int128.Abs(months) < 12_000 ? (first.AddMonths((int)months) - first).Ticks : throw OutOfRange();
        GoTime moved = At(UnixNs + ((ticks + ((Int128)days * TimeSpan.TicksPerDay)) * 100));
        return At((Int128)moved.UnixNs + Offset.Nanoseconds - moved.Offset.Nanoseconds);
    }

    private string Format(string layout)
    {
        var text = new StringBuilder();
        for (ReadOnlySpan<char> rest = layout; !rest.IsEmpty;)
        {
            int length = rest is ['.' or ',', '0' or '9', ..] ? rest.Length - rest[1..].TrimStart(rest[1]).Length : 0;
            if (length > 0 && rest[length..] is not [>= '0' and <= '9', ..])
            {
                string fraction = Nanosecond.ToString("D9", CultureInfo.InvariantCulture)[..Math.Min(9, length - 1)];
                text.Append(rest[1] == '0' ? rest[0] + fraction : (rest[0] + fraction).TrimEnd('0').TrimEnd(rest[0]));
            }
            else
            {
                (string Layout, Func<GoTime, string> Print)? element = ElementAt(rest);
                length = element?.Layout.Length ?? 1;
                text.Append(element?.Print(this) ?? rest[..1]);
            }

            rest = rest[length..];
            ExpansionException.ThrowIfTooLong(text.Length);
        }

        return text.ToString();
    }
}
