using System.Globalization;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Verbs;

/// <summary>Reads times and durations as people write them on a command line.</summary>
internal static class TimeText
{
    private const double MaxSeconds = 60e9; // about 1900 years on either side of 1970, which DateTimeOffset can hold

    private static readonly DateTimeFormatInfo DayFirst = new() { ShortDatePattern = "dd/MM/yyyy", MonthDayPattern = "dd MMMM" };

    /// <summary>Reads a Prometheus duration such as <c>1h30m</c>, or a fraction of one unit such as <c>1.5h</c>.</summary>
    public static bool TryParseDuration(ReadOnlySpan<char> text, out TimeSpan duration)
    {
        int unitAt = text.LastIndexOfAnyExceptInRange('a', 'z') + 1;
        if (double.TryParse(text[..unitAt], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double count)
            && PrometheusDuration.TryParse($"1{text[unitAt..]}", out TimeSpan unit) && count * unit.TotalSeconds is >= 0 and < MaxSeconds)
        {
            duration = unit * count;
            return true;
        }

        return PrometheusDuration.TryParse(text, out duration);
    }

    /// <inheritdoc cref="TryParseDuration"/>
    /// <exception cref="FormatException">The text is invalid.</exception>
    public static TimeSpan ParseDuration(string text) => TryParseDuration(text, out TimeSpan duration)
        ? duration
        : throw new FormatException($"\"{text}\" is not a duration; expected a value such as 500ms, 10s, 1h30m, 1.5d, 1w or 1y.");

    /// <summary>Reads a date and an optional time, in UTC unless it has a zone. Fails if its day and month could be swapped, as in 03/04/2026.</summary>
    public static bool TryParseDate(string text, out DateTimeOffset time) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time)
        && (!DateTimeOffset.TryParse(text, DayFirst, DateTimeStyles.AssumeUniversal, out DateTimeOffset swapped) || swapped == time);

    /// <summary>Reads a time: RFC 3339, Unix seconds, <c>now</c>, or a duration before now such as <c>-1h</c>.</summary>
    /// <exception cref="FormatException">The text is invalid.</exception>
    public static DateTimeOffset ParseTime(string text, DateTimeOffset now)
    {
        if (text == "now")
        {
            return now;
        }

        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double seconds))
        {
            return Math.Abs(seconds) < MaxSeconds
                ? DateTimeOffset.UnixEpoch.AddSeconds(seconds)
                : throw new FormatException($"{text} is out of range for Unix seconds; if it is in milliseconds, remove the last 3 digits.");
        }

        if (text.StartsWith('-'))
        {
            return now - ParseDuration(text[1..]);
        }

        return TryParseDate(text, out DateTimeOffset time)
            ? time
            : throw new FormatException($"\"{text}\" is not a time, or is ambiguous; expected RFC 3339, Unix seconds, now, or an offset such as -1h.");
    }
}
