using System.Globalization;
using System.Text;
using NodaTime;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Time;

/// <summary>The <c>strftime</c> patterns of <c>to_char</c>.</summary>
internal static class TimeFormat
{
    public static string Apply(string pattern, long timeNs, DateTimeZone? zone)
    {
        var text = new StringBuilder();
        DateTime clock = TimeText.ClockOf(timeNs, zone);
        for (int i = 0; i < pattern.Length; i++)
        {
            if (pattern[i] != '%')
            {
                text.Append(pattern[i]);
                continue;
            }

            int start = ++i;
            while (i < pattern.Length && pattern[i] is '-' or '_' or '.' or ':' or '3' or '6' or '9')
            {
                i++;
            }

            text.Append(Field(pattern[start..Math.Min(i + 1, pattern.Length)]));
        }

        return text.ToString();

        string Field(string name) => name switch
        {
            ['-', _] => Field(name[1..]).TrimStart('0', ' ').PadLeft(1, '0'),
            ['_', var letter] => Field($"-{letter}").PadLeft(Field(name[1..]).Length),
            ['3' or '6' or '9', 'f'] => TimeText.Nanoseconds(timeNs)[..(name[0] - '0')],
            ['.', _, 'f'] => "." + Field(name[1..]),
            ".f" => TimeText.Fraction(timeNs),
            "f" => TimeText.Nanoseconds(timeNs),
            "e" => Field("_d"),
            "k" => Field("_H"),
            "l" => Field("_I"),
            "P" => Field("p").ToLowerInvariant(),
            "j" => Number(clock.DayOfYear, "D3"),
            "q" => Number((clock.Month + 2) / 3),
            "w" => Number((int)clock.DayOfWeek),
            "u" => Number((((int)clock.DayOfWeek + 6) % 7) + 1),
            "U" => Number((clock.DayOfYear + 6 - (int)clock.DayOfWeek) / 7, "D2"),
            "W" => Number((clock.DayOfYear + 6 - (((int)clock.DayOfWeek + 6) % 7)) / 7, "D2"),
            "V" => Number(ISOWeek.GetWeekOfYear(clock), "D2"),
            "G" => Number(ISOWeek.GetYear(clock)),
            "s" => Number(WallClock.FloorDivide(timeNs, WallClock.SecondNs)),
            "z" or ":z" => TimeText.Offset(WallClock.OffsetNs(timeNs, zone), name[..^1]),
            "Z" => Field(":z"),
            "c" => Apply("%a %b %e %T %Y", timeNs, zone),
            "+" => Apply("%FT%T%.f%:z", timeNs, zone),
            "n" => "\n",
            "t" => "\t",
            "%" => "%",
            _ => clock.ToString(DateTimeFormatOf(name), CultureInfo.InvariantCulture),
        };
    }

    private static string Number(long value, string format = "D") => value.ToString(format, CultureInfo.InvariantCulture);

    private static string DateTimeFormatOf(string name) => name switch
    {
        "Y" => "yyyy",
        "y" => "yy",
        "m" => "MM",
        "b" or "h" => "MMM",
        "B" => "MMMM",
        "d" => "dd",
        "a" => "ddd",
        "A" => "dddd",
        "H" => "HH",
        "I" => "hh",
        "M" => "mm",
        "S" => "ss",
        "p" => "tt",
        "F" => "yyyy-MM-dd",
        "D" or "x" => "MM/dd/yy",
        "T" or "X" => "HH:mm:ss",
        "R" => "HH:mm",
        "r" => "hh:mm:ss tt",
        _ => throw new StatementException($"the pattern %{name} of to_char is not supported"),
    };
}
