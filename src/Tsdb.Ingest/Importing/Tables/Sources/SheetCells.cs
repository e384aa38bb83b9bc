using System.Globalization;
using ExcelDataReader;

namespace Tsdb.Ingest.Importing.Tables.Sources;

/// <summary>Writes the cells of a sheet as those of CSV, with quotes around all but numbers. Not thread-safe.</summary>
internal sealed class SheetCells(IExcelDataReader sheet)
{
    private const int FirstYear = 1900; // a time of day without a date is earlier

    private readonly Dictionary<(int Row, int Column), int> _lastMergedRows =
        (sheet.MergeCells ?? []).Where(range => range.ToRow > range.FromRow).DistinctBy(range => (range.FromRow, range.FromColumn))
        .ToDictionary(range => (range.FromRow, range.FromColumn), range => range.ToRow);

    private readonly (string Cell, int EndRow)[] _merged = new (string, int)[sheet.FieldCount];

    /// <summary>Returns the cells of the reader's row. Call it for each row.</summary>
    public IEnumerable<string> OfRow() => Enumerable.Range(0, sheet.FieldCount).Select(CellAt);

    private static string FormatOf(DateTime time, string? shown)
    {
        if (time.Year < FirstYear)
        {
            return "HH:mm:ss.FFF";
        }

        return time.TimeOfDay == TimeSpan.Zero && shown?.Contains('h', StringComparison.OrdinalIgnoreCase) != true ? "yyyy-MM-dd" : "yyyy-MM-dd HH:mm:ss.FFF";
    }

    // A fraction of a day is not exact.
    private static string Format(TimeSpan duration)
    {
        var length = TimeSpan.FromMilliseconds(Math.Round(Math.Abs(duration.TotalMilliseconds)));
        string minutes = DateTime.MinValue.AddTicks(length.Ticks % TimeSpan.TicksPerHour).ToString("mm:ss.FFF", CultureInfo.InvariantCulture);
        return string.Create(CultureInfo.InvariantCulture, $"{(duration < TimeSpan.Zero ? "-" : "")}{(long)length.TotalHours:00}:{minutes}");
    }

    // A name or date that is merged over several rows holds for each. A number there is a total, which must count once.
    private string CellAt(int column)
    {
        if (sheet.Depth < _merged[column].EndRow)
        {
            return _merged[column].Cell;
        }

        object? value = sheet.GetValue(column);
        if (value is null or double or int)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{value}");
        }

        string text = value switch
        {
            DateTime time => time.ToString(FormatOf(time, sheet.GetNumberFormatString(column)), CultureInfo.InvariantCulture),
            TimeSpan duration => Format(duration),
            _ => string.Create(CultureInfo.InvariantCulture, $"{value}"),
        };
        _merged[column] = ($"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"", _lastMergedRows.GetValueOrDefault((sheet.Depth, column)) + 1);
        return _merged[column].Cell;
    }
}
