using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Csv;

/// <summary>Finds the start of an interval, a quarter or a week, which is the time of its row.</summary>
internal static partial class CsvPeriods
{
    private const int MonthsPerQuarter = 3;

    /// <summary>Returns the start of an interval such as <c>2025-03-01 08:00 - 09:00</c>, and any other text as it is.</summary>
    /// <param name="text">The text of a time.</param>
    /// <param name="order">The order of day and month.</param>
    /// <param name="isInterval">Whether <c>08:00-09:00</c> is known to be an interval, and not a time with an offset.</param>
    public static Span<char> StartOf(Span<char> text, CsvDateOrder? order, bool isInterval)
    {
        int dash = text.IndexOf(" - ") is >= 0 and var spaced ? spaced + 1 : text.IndexOf('–');
        dash = dash < 0 && isInterval ? text.LastIndexOf('-') : dash;
        if (dash < 0)
        {
            return text;
        }

        Span<char> start = text[..dash].TrimEnd();
        ReadOnlySpan<char> end = text[(dash + 1)..].Trim();
        bool endsWithClock = EndsWithClock().IsMatch(start) && Clock().IsMatch(end);
        return endsWithClock || AreAlike(start, end, order) ? start : text;
    }

    /// <summary>Parses a quarter such as <c>2024-Q1</c> or <c>Q1 2024</c>.</summary>
    public static bool TryReadQuarter(ReadOnlySpan<char> text, out DateTime start)
    {
        Match quarter = Quarter().Match(text.ToString());
        start = quarter.Success ? new DateTime(Number("year"), 1, 1).AddMonths(MonthsPerQuarter * (Number("quarter") - 1)) : default;
        return quarter.Success;

        int Number(string name) => int.Parse(quarter.Groups[name].ValueSpan, CultureInfo.InvariantCulture);
    }

    /// <summary>Parses an ISO week such as <c>2024-W07</c>, which starts on its Monday.</summary>
    public static bool TryReadWeek(ReadOnlySpan<char> text, out DateTime start)
    {
        (int year, int week) = Week().IsMatch(text) ? (Number(text[..4]), Number(text[^2..])) : default;
        bool exists = week > 0 && week <= ISOWeek.GetWeeksInYear(year);
        start = exists ? ISOWeek.ToDateTime(year, week, DayOfWeek.Monday) : default;
        return exists;

        static int Number(ReadOnlySpan<char> digits) => int.Parse(digits, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns true for a quarter, a week or a range of dates.</summary>
    public static bool IsPeriod(string text) => text.Length <= CsvDates.MaxLength && (Quarter().IsMatch(text) || Week().IsMatch(text)
        || Enum.GetValues<CsvDateOrder>().Any(order => StartOf(text.ToCharArray(), order, isInterval: false).Length < text.Length));

    // An offset that only the end has would be lost.
    private static bool AreAlike(ReadOnlySpan<char> start, ReadOnlySpan<char> end, CsvDateOrder? order) =>
        CsvDates.TryRead(start.ToArray(), null, order, out DateTime first, out _)
        && CsvDates.TryRead(end.ToArray(), null, order, out DateTime last, out _) && first.Kind == last.Kind;

    [GeneratedRegex(@"^[0-9]{1,2}(:[0-9]{2}){1,2}\z")]
    private static partial Regex Clock();

    [GeneratedRegex(@"[0-9]:[0-9]{2}\z")]
    private static partial Regex EndsWithClock();

    [GeneratedRegex(@"^((?<year>[12][0-9]{3})[- /]?[Qq](?<quarter>[1-4])|[Qq](?<quarter>[1-4])[- /](?<year>[12][0-9]{3}))\z")]
    private static partial Regex Quarter();

    [GeneratedRegex(@"^[12][0-9]{3}-?W[0-9]{2}\z")]
    private static partial Regex Week();
}
