using System.Globalization;

namespace Tsdb.Sql.Time;

/// <summary>Reads and writes intervals such as <c>1 hour 30 minutes</c> and <c>1.5d</c>.</summary>
internal static class IntervalText
{
    private const int MaxLength = 1024;
    private const int DaysPerMonth = 30; // for a fraction of a month

    public static SqlInterval? Unit(string name) => name.ToLowerInvariant() switch
    {
        "century" or "centuries" or "c" or "cent" => new(1200, 0, 0),
        "decade" or "decades" or "dec" or "decs" => new(120, 0, 0),
        "year" or "years" or "y" or "yr" or "yrs" => new(12, 0, 0),
        "quarter" or "quarters" or "qtr" => new(3, 0, 0),
        "month" or "months" or "mon" or "mons" => new(1, 0, 0),
        "week" or "weeks" or "w" => new(0, 7, 0),
        "day" or "days" or "d" => new(0, 1, 0),
        "hour" or "hours" or "h" or "hr" or "hrs" => new(0, 0, WallClock.HourNs),
        "minute" or "minutes" or "m" or "min" or "mins" => new(0, 0, WallClock.MinuteNs),
        "second" or "seconds" or "s" or "sec" or "secs" => new(0, 0, WallClock.SecondNs),
        "millisecond" or "milliseconds" or "ms" or "msec" or "msecs" or "msecond" or "mseconds" => new(0, 0, 1_000_000),
        "microsecond" or "microseconds" or "us" or "usec" or "usecs" or "usecond" or "useconds" => new(0, 0, 1000),
        "nanosecond" or "nanoseconds" or "ns" => new(0, 0, 1),
        _ => null,
    };

    /// <summary>Returns null if the text is invalid. A last number without a unit is seconds.</summary>
    public static SqlInterval? Parse(ReadOnlySpan<char> text)
    {
        if (text.Length > MaxLength)
        {
            return null;
        }

        SqlInterval sum = default;
        do
        {
            string number = Take(ref text, c => char.IsAsciiDigit(c) || c is '.' or '-' or '+');
            string name = Take(ref text, char.IsAsciiLetter);
            if (!decimal.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal amount)
                || Unit(name.Length == 0 && text.IsEmpty ? "s" : name) is not { } unit)
            {
                return null;
            }

            decimal months = amount * unit.Months;
            decimal days = unit.Months == 1 ? months % 1 * DaysPerMonth : amount * unit.Days;
            sum = sum.Plus(new SqlInterval((int)months, (int)days, (long)((amount * unit.Ns) + (days % 1 * WallClock.DayNs))));
        }
        while (!text.IsWhiteSpace());
        return sum;
    }

    public static string Format(long ns)
    {
        decimal seconds = (decimal)(ns % WallClock.MinuteNs) / WallClock.SecondNs;
        return FormattableString.Invariant(
            $"{ns / WallClock.DayNs} days {ns / WallClock.HourNs % 24} hours {ns / WallClock.MinuteNs % 60} mins {seconds:F9} secs");
    }

    private static string Take(ref ReadOnlySpan<char> text, Func<char, bool> belongs)
    {
        ReadOnlySpan<char> start = text = text.TrimStart();
        while (!text.IsEmpty && belongs(text[0]))
        {
            text = text[1..];
        }

        return start[..^text.Length].ToString();
    }
}
