using System.Globalization;
using System.Text.RegularExpressions;

namespace Tsdb.Ingest.Importing.Csv;

/// <summary>Parses dates. Only formats in which .NET need not guess the year or the order of day and month are passed to its parser.</summary>
internal static partial class CsvDates
{
    /// <summary>The longest date, in characters.</summary>
    public const int MaxLength = 100;

    /// <summary>The error message for an ambiguous date.</summary>
    public const string Ambiguity =
        "may be day first or month first; specify date_order=dmy or date_order=mdy";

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
        if (pattern is not null)
        {
            return DateTime.TryParseExact(text, pattern, CultureInfo.InvariantCulture, Styles, out time);
        }

        ReadOnlySpan<char> date = text.EndsWith("UTC", StringComparison.Ordinal) ? ReplaceUtc(text) : text;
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

    [GeneratedRegex(":[0-9]{2}:[0-9]{2}[.,][0-9]+")]
    private static partial Regex SecondsWithFraction();
}
