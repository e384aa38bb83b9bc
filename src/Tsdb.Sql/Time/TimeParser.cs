using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Time;

/// <summary>Reads times in a format with the patterns of <see cref="TimeFormat"/>. A text without an offset is in UTC. Immutable.</summary>
internal sealed class TimeParser
{
    private const string MonthNames = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec";
    private const int NameLength = 4; // in that list
    private const int Pivot = 70; // two-digit years from here on are in the 20th century

    private readonly Regex _pattern;

    /// <exception cref="StatementException">The format is not supported, or does not determine a day.</exception>
    public TimeParser(string format)
    {
        const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;
        _pattern = new Regex($@"\A{Translate(format)}\z", Options);
        HashSet<string> parts = [.. _pattern.GetGroupNames()];
        bool hasDay = parts.Contains("dayOfYear") || (parts.Contains("day") && parts.Overlaps(["month", "monthName"]));
        if (!parts.Contains("epoch") && !(hasDay && parts.Overlaps(["year", "shortYear"])))
        {
            throw new StatementException($"the format '{format}' needs a year, a month and a day, as in '%Y-%m-%d %H:%M:%S'");
        }

        if (parts.Contains("half") && !parts.Contains("halfHour"))
        {
            throw new StatementException($"the format '{format}' has %p, and so needs %I, the hour from 1 to 12");
        }

        if (parts.Contains("halfHour") && !parts.Contains("half"))
        {
            throw new StatementException($"the format '{format}' has an hour from 1 to 12, and so needs %p");
        }
    }

    /// <summary>Returns nanoseconds since the Unix epoch; null if the text does not fit, or names no valid time.</summary>
    /// <exception cref="OverflowException">The time is out of range.</exception>
    public long? TryParse(string text)
    {
        if (_pattern.Match(text) is not { Success: true } match)
        {
            return null;
        }

        long fractionNs = long.Parse(match.Groups["fraction"].Value.PadRight(9, '0'), CultureInfo.InvariantCulture);
        if (Find(match, "epoch") is { } seconds)
        {
            return checked((seconds * WallClock.SecondNs) + fractionNs);
        }

        return (DateOf(match), ClockOf(match)) is ({ } date, { } clockNs) ? checked(WallClock.StartOf(date) + clockNs + fractionNs - OffsetOf(match)) : null;
    }

    // Each part is atomic, so that matching takes linear time.
    private static string Translate(string format)
    {
        var pattern = new StringBuilder();
        for (int i = 0; i < format.Length; i++)
        {
            if (format[i] != '%')
            {
                pattern.Append(char.IsWhiteSpace(format[i]) ? @"(?>\s*)" : Regex.Escape(format[i..(i + 1)]));
                continue;
            }

            int start = ++i;
            while (i < format.Length && format[i] is '-' or '_' or '#' or '.' or ':' or '3' or '6' or '9')
            {
                i++;
            }

            pattern.Append("(?>").Append(PatternOf(format[start..Math.Min(i + 1, format.Length)])).Append(')');
        }

        return pattern.ToString();
    }

    private static string PatternOf(string name) => name switch
    {
        ['-' or '_', _] => PatternOf(name[1..]),
        "Y" => "(?<year>[0-9]{4})",
        "y" => "(?<shortYear>[0-9]{2})",
        "m" => "(?<month>[0-9]{1,2})",
        "b" or "h" or "B" => $"(?<monthName>{MonthNames})(uary|ruary|ch|il|e|y|ust|tember|ober|ember)?",
        "d" or "e" => " ?(?<day>[0-9]{1,2})",
        "j" => "(?<dayOfYear>[0-9]{1,3})",
        "a" or "A" => "(mon|tue|wed|thu|fri|sat|sun)(day|sday|nesday|rsday|urday)?",
        "H" or "k" => " ?(?<hour>[0-9]{1,2})",
        "I" or "l" => " ?(?<halfHour>1[0-2]|0?[1-9])",
        "p" or "P" => "(?<half>[ap])m",
        "M" => "(?<minute>[0-9]{1,2})",
        "S" => "(?<second>[0-9]{1,2})",
        "f" => "(?<fraction>[0-9]{9})", // fewer digits are a count of nanoseconds in DataFusion, but a fraction in Python
        ['3' or '6' or '9', 'f'] => $"(?<fraction>[0-9]{{{name[0]}}})",
        ".f" or ['.', _, 'f'] => @"(\.(?<fraction>[0-9]{1,9}))?",
        "z" or ":z" or "#z" => "z|(?<sign>[-+])(?<offsetHours>[01][0-9]|2[0-3])(:?(?<offsetMinutes>[0-5][0-9]))?",
        "s" => "(?<epoch>-?[0-9]{1,18})",
        "F" => Translate("%Y-%m-%d"),
        "D" or "x" => Translate("%m/%d/%y"),
        "T" or "X" => Translate("%H:%M:%S"),
        "R" => Translate("%H:%M"),
        "r" => Translate("%I:%M:%S %p"),
        "c" => Translate("%a %b %e %T %Y"),
        "+" => Translate("%FT%T%.f%:z"),
        "n" or "t" => @"\s*",
        "%" => "%",
        _ => throw new StatementException($"the pattern %{name} is not supported for reading a time"),
    };

    private static long? Find(Match match, string part) =>
        match.Groups[part] is { Success: true } found ? long.Parse(found.ValueSpan, CultureInfo.InvariantCulture) : null;

    private static DateOnly? DateOf(Match match)
    {
        long? shortYear = Find(match, "shortYear");
        int year = (int)(Find(match, "year") ?? (shortYear!.Value + (shortYear < Pivot ? 2000 : 1900)));
        if (year == 0)
        {
            return null;
        }

        if (Find(match, "dayOfYear") is { } number)
        {
            int daysInYear = DateTime.IsLeapYear(year) ? 366 : 365;
            return number >= 1 && number <= daysInYear ? new DateOnly(year, 1, 1).AddDays((int)number - 1) : null;
        }

        int month = (int)(Find(match, "month") ?? ((MonthNames.IndexOf(match.Groups["monthName"].Value, StringComparison.OrdinalIgnoreCase) / NameLength) + 1));
        int day = (int)Find(match, "day")!.Value;
        return month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month) ? new DateOnly(year, month, day) : null;
    }

    private static long? ClockOf(Match match)
    {
        long afternoon = match.Groups["half"].Value is "p" or "P" ? 12 : 0;
        long hour = Find(match, "hour") ?? ((Find(match, "halfHour") % 12) + afternoon) ?? 0;
        (long minute, long second) = (Find(match, "minute") ?? 0, Find(match, "second") ?? 0);
        return hour < 24 && minute < 60 && second < 60 ? (hour * WallClock.HourNs) + (minute * WallClock.MinuteNs) + (second * WallClock.SecondNs) : null;
    }

    private static long OffsetOf(Match match)
    {
        long offsetNs = ((Find(match, "offsetHours") ?? 0) * WallClock.HourNs) + ((Find(match, "offsetMinutes") ?? 0) * WallClock.MinuteNs);
        return match.Groups["sign"].Value == "-" ? -offsetNs : offsetNs;
    }
}
