using System.Text;
using Tsdb.Import.Csv;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Series;

/// <summary>Applies the rules of tables for names and cells to CSV whose columns are described.</summary>
internal static class DescribedTables
{
    /// <summary>Returns true if a row has a number in a metric column, and its time, if any, has digits and no other delimiter.</summary>
    public static bool IsData(this CsvLayout table, CsvFields row)
    {
        if (!table.HasValue(row))
        {
            return false;
        }

        return table.Times.Length == 0 || (table.TimeOf(row) is var time && HasDigit(time) && !time.ContainsAny(";\t|"u8));
    }

    /// <summary>Returns true if a row has only words where the time and the values belong, and no number or date elsewhere.</summary>
    /// <remarks>Without a time column, a header is indistinguishable from an invalid row.</remarks>
    public static bool IsHeader(this CsvLayout table, CsvFields row)
    {
        if (row.Count < table.MinWidth || table.Times.Length == 0 || table.HasValue(row) || !CsvLayout.HasOnlyWords(row))
        {
            return false;
        }

        ReadOnlySpan<byte> time = table.TimeOf(row);
        return HasDigit(time) ? HeaderZones.Stated(Encoding.UTF8.GetString(time)) is not null : !time.IsEmpty;
    }

    /// <summary>Returns true if a row has all imported columns, and a number in that of a metric.</summary>
    public static bool HasValue(this CsvLayout table, CsvFields row) => row.Count >= table.MinWidth
        && Array.Exists(table.Metrics, metric => CsvNumbers.Read(NumberIn(row.Trimmed(metric.Index), out _), out _) != CsvNumberKind.None);

    /// <summary>Adds what the names of the time columns say: the zone of <c>Time (GMT+01:00)</c>, and the format of year, month and day.</summary>
    /// <param name="table">The table.</param>
    /// <param name="names">The names of all its columns.</param>
    /// <param name="hasWholeTimes">Whether cells have dates, so that a column such as <c>year</c> is more than its name says.</param>
    public static CsvLayout WithTimeNames(this CsvLayout table, string[] names, bool hasWholeTimes)
    {
        string[] own = [.. table.Times.Select(column => names.ElementAtOrDefault(column.Index) ?? "")];
        bool needsFormat = !hasWholeTimes && table.TimeFormat == new CsvTimeFormat();
        string? format = needsFormat ? TimeColumns.FormatOf(Array.ConvertAll(own, ColumnNames.Normalize)) : null;
        return table with
        {
            HeaderZone = HeaderZones.Stated(string.Join(' ', own)),
            TimeFormat = format is null ? table.TimeFormat : CsvTimeFormat.Parse(format)!,
        };
    }

    /// <summary>Returns the number in a formatted cell such as <c>40%</c>, and any other cell as it is.</summary>
    public static ReadOnlySpan<byte> NumberIn(ReadOnlySpan<byte> cell, out string? symbol)
    {
        symbol = null;
        bool isPlain = !cell.EndsWith("-"u8) && Ascii.IsValid(cell) && !cell.ContainsAny("%$"u8);
        return isPlain ? cell : CellValues.WithoutSymbol(new TableCell(cell.ToArray()), ColumnRole.Field, out symbol).Text;
    }

    /// <summary>Returns true if a cell that is no number stands for a missing one.</summary>
    public static bool IsMissing(ReadOnlySpan<byte> cell) => CsvNumbers.IsMissing(cell) || CellValues.IsMissing(new TableCell(cell.ToArray()));

    private static bool HasDigit(ReadOnlySpan<byte> text) => text.ContainsAnyInRange((byte)'0', (byte)'9');
}
