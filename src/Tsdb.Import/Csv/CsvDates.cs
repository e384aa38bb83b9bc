using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Csv;

/// <summary>Parses dates. Only formats in which .NET need not guess the year or the order of day and month are passed to its parser.</summary>
internal static partial class CsvDates
{
    /// <summary>The longest date, in characters.</summary>
    public const int MaxLength = 100;

    /// <summary>The error message for an ambiguous date.</summary>
    public const string Ambiguity =
        "may be day first or month first; specify date_order=dmy or date_order=mdy";

    /// <summary>The day 0 of a spreadsheet's serial numbers, for the dates from March 1900 on.</summary>
    public static readonly DateTime SerialEpoch = new(1899, 12, 30);

    private const int MinSerial = 61;
    private const int MaxSerial = 999_999;
    private const int MillisecondDecimals = 8;
    private const DateTimeStyles Styles = DateTimeStyles.AdjustToUniversal | DateTimeStyles.AllowWhiteSpaces;
    private const int FractionDigits = 9;

    private static readonly string[] BasicPatterns = ["yyyyMMddTHHmmss.FFFFFFFK", "yyyyMMddTHHmmK", "yyyy-MM", "yyyy/MM", "MM/yyyy"];

    /// <summary>Returns true if a text starts with day and month in some order and a year of 4 digits, as <c>03.04.2024</c> does.</summary>
    /// <param name="text">The text.</param>
    /// <param name="first">The first number.</param>
    /// <param name="second">The second number.</param>
    /// <param name="yearAt">Where the year starts.</param>
    public static bool IsYearLast(ReadOnlySpan<char> text, out int first, out int second, out int yearAt)
    {
        (first, second, yearAt) = (0, 0, 0);
        foreach (ValueMatch date in YearLast().EnumerateMatches(text))
        {
            int separator = text.IndexOfAnyExceptInRange('0', '9');
            yearAt = date.Length - 4;
            first = int.Parse(text[..separator], CultureInfo.InvariantCulture);
            second = int.Parse(text[(separator + 1)..yearAt].Trim("./- "), CultureInfo.InvariantCulture);
        }

        return yearAt > 0;
    }

    /// <summary>Parses a date with an optional time of day and offset.</summary>
    /// <param name="text">The text, at most <see cref="MaxLength"/> characters; overwritten.</param>
    /// <param name="pattern">Its .NET pattern; null for any unambiguous spelling.</param>
    /// <param name="order">The order of day and month before a year; null rejects such dates.</param>
    /// <param name="time">The time: of kind UTC if the text has an offset, else unspecified.</param>
    /// <param name="fractionNs">The nanoseconds to add, because a <see cref="DateTime"/> has only 7 decimal places.</param>
    public static bool TryRead(Span<char> text, string? pattern, CsvDateOrder? order, out DateTime time, out long fractionNs)
    {
        text.Replace('\u202F', ' '); // before AM and PM, since Unicode CLDR 42
        text = RemoveFraction(text, out fractionNs);
        ReadOnlySpan<char> date = pattern is null && text.EndsWith("UTC", StringComparison.Ordinal) ? ReplaceUtc(text) : text;
        return TryParse(date, pattern, order, out time) || (fractionNs == 0 && TryParseEndOfDay(date, pattern, order, out time));
    }

    /// <summary>Converts a spreadsheet's number of days. With few decimals it is rounded to a second, so that 45717.04167 is 01:00:00.</summary>
    public static bool TryReadSerial(decimal days, out DateTime time)
    {
        long step = days.Scale < MillisecondDecimals ? TimeSpan.TicksPerSecond : TimeSpan.TicksPerMillisecond;
        bool isDate = days is >= MinSerial and <= MaxSerial;
        time = isDate ? SerialEpoch.AddTicks((long)Math.Round(days * TimeSpan.TicksPerDay / step) * step) : default;
        return isDate;
    }

    /// <summary>Returns what keeps a text from being a date, as a clause; null if that is not evident.</summary>
    public static string? FindFault(string text)
    {
        if (ClockAlone().IsMatch(text))
        {
            return "it has no date";
        }

        if (Abbreviation().Match(text) is { Success: true } zone)
        {
            return $"it has the zone abbreviation {zone.Groups[1].Value} in place of an offset such as +01:00";
        }

        return ShortDate().IsMatch(text) || (MonthName().IsMatch(text) && text.Any(char.IsAsciiDigit) && !FullYear().IsMatch(text))
            ? "it lacks a 4-digit year"
            : null;
    }

    // 24:00 is an hour after 23:00. Whatever the pattern, a number is the hour if lowering it by 1 moves the time by an hour.
    private static bool TryParseEndOfDay(ReadOnlySpan<char> text, string? pattern, CsvDateOrder? order, out DateTime time)
    {
        foreach (ValueMatch hour in Hour24().EnumerateMatches(text))
        {
            if (TryParse($"{text[..hour.Index]}23{text[(hour.Index + 2)..]}", pattern, order, out DateTime last) && last.Year < DateTime.MaxValue.Year
                && TryParse($"{text[..hour.Index]}22{text[(hour.Index + 2)..]}", pattern, order, out DateTime before) && last - before == TimeSpan.FromHours(1))
            {
                time = last.AddHours(1);
                return true;
            }
        }

        time = default;
        return false;
    }

    private static bool TryParse(ReadOnlySpan<char> date, string? pattern, CsvDateOrder? order, out DateTime time)
    {
        if (pattern is not null)
        {
            return DateTime.TryParseExact(date, pattern, CultureInfo.InvariantCulture, Styles, out time);
        }

        if (YearFirst().IsMatch(date) || TimeFirst().IsMatch(date) || (MonthName().IsMatch(date) && FullYear().IsMatch(date)))
        {
            return DateTime.TryParse(date, CultureInfo.InvariantCulture, Styles, out time);
        }

        if (order is not null && IsYearLast(date, out int first, out int second, out int yearAt))
        {
            (int month, int day) = order == CsvDateOrder.DayFirst ? (second, first) : (first, second);
            string iso = string.Create(CultureInfo.InvariantCulture, $"{date.Slice(yearAt, 4)}-{month:00}-{day:00}{date[(yearAt + 4)..]}");
            time = default;
            return YearFirst().IsMatch(iso) && DateTime.TryParse(iso, CultureInfo.InvariantCulture, Styles, out time);
        }

        return DateTime.TryParseExact(date, BasicPatterns, CultureInfo.InvariantCulture, Styles, out time);
    }

    // BigQuery writes "… UTC" and Go "… +0000 UTC"; .NET parses neither.
    private static ReadOnlySpan<char> ReplaceUtc(Span<char> text)
    {
        Span<char> before = text[..^"UTC".Length].TrimEnd();
        before = before.EndsWith(" +0000", StringComparison.Ordinal) ? before[..^" +0000".Length] : before;
        text[before.Length] = 'Z';
        return text[..(before.Length + 1)];
    }

    private static Span<char> RemoveFraction(Span<char> text, out long fractionNs)
    {
        fractionNs = 0;
        foreach (ValueMatch seconds in SecondsWithFraction().EnumerateMatches(text))
        {
            int start = seconds.Index + ":00:00".Length;
            int end = seconds.Index + seconds.Length;
            for (int i = start + 1; i <= start + FractionDigits; i++)
            {
                fractionNs = (fractionNs * 10) + (i < end ? text[i] - '0' : 0);
            }

            text[end..].CopyTo(text[start..]);
            return text[..^(end - start)];
        }

        return text;
    }

    // A time of day must have a colon, or AM or PM: .NET would read "-06" or "+06" after a date as an offset.
    [GeneratedRegex(@"^[0-9]{4}[-/.年년] ?(0?[1-9]|1[0-2])[-/.月월] ?[0-9]{1,2}[.日일]?([Zz]?$|[Tt ,]+[0-9]{1,2}(:| ?[AaPp][Mm]))")]
    private static partial Regex YearFirst();

    [GeneratedRegex("^[0-9]{1,2}(:[0-9]{2}){1,2},? [0-9]{4}[-/.](0?[1-9]|1[0-2])[-/.][0-9]{1,2}$")]
    private static partial Regex TimeFirst();

    [GeneratedRegex(@"^[0-9]{1,2}[-/.] ?[0-9]{1,2}[-/.] ?[0-9]{4}(?![0-9])")]
    private static partial Regex YearLast();

    [GeneratedRegex("jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec", RegexOptions.IgnoreCase)]
    private static partial Regex MonthName();

    [GeneratedRegex("(?<![0-9])(1[6-9]|2[0-2])[0-9]{2}(?![0-9])")]
    private static partial Regex FullYear();

    [GeneratedRegex(@"^[0-9]{1,2}:[0-9:.,]+ ?([AaPp][Mm])?\z")]
    private static partial Regex ClockAlone();

    [GeneratedRegex(@":[0-9]{2}(?:[.,][0-9]+)? ?(?:[AP]M )?((?!GMT|UTC)[A-Z]{2,3}[TZ])\b")]
    private static partial Regex Abbreviation();

    [GeneratedRegex("^[0-9]{1,2}([-/.][0-9]{1,2}){1,2}(?![-/.]?[0-9])")]
    private static partial Regex ShortDate();

    [GeneratedRegex("24(?=(:?00){0,2}(?!:?[0-9]))")]
    private static partial Regex Hour24();

    [GeneratedRegex(":[0-9]{2}:[0-9]{2}[.,][0-9]+")]
    private static partial Regex SecondsWithFraction();
}
