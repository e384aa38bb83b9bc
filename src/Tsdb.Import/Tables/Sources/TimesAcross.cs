using System.Text.RegularExpressions;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Recognizes a table with a column for each time, such as each quarter hour of a day. This layout is refused by name.</summary>
internal static partial class TimesAcross
{
    private const int MinNames = 3;

    public static MalformedMessageException Refuse(string first) =>
        new($"The table has times across its columns, such as \"{first}\". This layout is not read. Unpivot it, so that each row has one time.");

    /// <summary>Returns the first time of a header that would pass for a row, as <c>Day;00:00;00:15</c> above <c>2026-01-01;4;5</c> would; else null.</summary>
    /// <param name="records">The first records of the file.</param>
    /// <param name="words">The record that was taken for the header. With fewer cells than the times below it, it is only a title.</param>
    public static string? FindInHeader(List<CsvRecord> records, CsvRecord? words)
    {
        int at = records.FindIndex(record => record.HasTime && FindPair(record) >= 0);
        if (at < 0 || at == records.Count - 1)
        {
            return null;
        }

        CsvRecord times = records[at];
        bool hasOtherHeader = words is not null && (words.Filled >= times.Filled || records.IndexOf(words) > at);
        int column = FindPair(times);
        string[] below = [.. records.Skip(at + 1).SelectMany(record => record.Cells.Skip(column).Take(2))];
        bool areValues = below.Any(CsvRecord.IsNumber) && !below.Any(IsTime);
        return areValues && !hasOtherHeader ? times.Cells[column] : null;
    }

    /// <summary>Returns the first of several column names that are months, quarters, hours or dates; null if there are too few.</summary>
    /// <param name="row">The first row. A header of years is taken for one, and the columns then have no names.</param>
    /// <param name="includesYears">Whether a name such as 2024 counts, which beside a time column is likelier the number of a sensor.</param>
    public static string? FindInNames(TableRow row, bool includesYears)
    {
        IEnumerable<string> names = Array.TrueForAll(row.Names, string.IsNullOrEmpty) ? row.Cells.Select(cell => cell.ToString()) : row.Names;
        string[] times = [.. names.Where(name => IsTime(name) || Month().IsMatch(name) || (includesYears && Year().IsMatch(name)))];
        return times.Length >= MinNames ? times[0] : null;
    }

    // Returns the index of the first of several times side by side that no number follows, or -1.
    private static int FindPair(CsvRecord record)
    {
        int first = Array.FindIndex(record.Cells, IsTime);
        string[] times = [.. record.Cells.Skip(first).TakeWhile(IsTime).Distinct()];
        return times.Length > 1 && !record.Cells.Skip(first).Any(CsvRecord.IsNumber) ? first : -1;
    }

    private static bool IsTime(string cell) => TimeShapes.Of(cell) is not (TimeShape.None or TimeShape.Epoch) || Period().IsMatch(cell);

    [GeneratedRegex(@"^([0-9]{1,2}:[0-9]{2}|(19|20)[0-9]{2}[- ]?[QMW][0-9]{1,2}\z|Q[1-4]\b)")]
    private static partial Regex Period();

    [GeneratedRegex(@"^(jan|feb|m[aä]r|apr|ma[yi]|jun|jul|aug|sep|o[ck]t|nov|de[cz])(r?uary?|ch|z|il|[eiy]|ust|t|t?ember|ober)?\b", RegexOptions.IgnoreCase)]
    private static partial Regex Month();

    [GeneratedRegex(@"^(19|20)[0-9]{2}\b")]
    private static partial Regex Year();
}
