using System.Globalization;
using Parquet.Schema;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Columnar;

/// <summary>Reads a Parquet column as the cells of a table.</summary>
internal static class ColumnCells
{
    /// <summary>Returns a function from the index of a row to its cell. The cells of lists, maps and other such columns are empty.</summary>
    public static async Task<Func<int, TableCell>> ReadAsync(ColumnReader reader, Field field)
    {
        switch (ColumnKinds.Of(field))
        {
            case ColumnKind.Time:
                Int128?[] times = await reader.ReadOptionalTimesAsync((DataField)field, integerUnitNs: null);
                return row => Cell(times[row] is { } timeNs ? Format(timeNs, field) : "", CellKind.Text);
            case ColumnKind.Real:
                double?[] numbers = await reader.ReadValuesAsync((DataField)field);
                return row => Cell(numbers[row]?.ToString(CultureInfo.InvariantCulture), CellKind.Number);
            case ColumnKind.Text or ColumnKind.Integer:
                ReadOnlyMemory<char>[] texts = await reader.ReadTextsAsync((DataField)field);
                bool isInteger = ColumnKinds.Of(field) == ColumnKind.Integer && ((DataField)field).ClrType != typeof(bool);
                return row => Cell(texts[row].ToString(), isInteger ? CellKind.Integer : CellKind.String);
            default:
                return _ => TableCell.Empty;
        }
    }

    public static TableCell Cell(string? text, CellKind kind) => new(System.Text.Encoding.UTF8.GetBytes(text ?? ""), kind);

    // A timestamp that is not adjusted to UTC is a local time, as in CSV.
    private static string Format(Int128 timeNs, Field field)
    {
        if (timeNs < long.MinValue || timeNs > long.MaxValue)
        {
            return timeNs.ToString(CultureInfo.InvariantCulture);
        }

        long fractionNs = (long)(((timeNs % Timestamps.NsPerSecond) + Timestamps.NsPerSecond) % Timestamps.NsPerSecond);
        var time = DateTimeOffset.FromUnixTimeSeconds((long)((timeNs - fractionNs) / Timestamps.NsPerSecond));
        string zone = field.SchemaElement?.LogicalType?.TIMESTAMP is { IsAdjustedToUTC: false } ? "" : "Z";
        return field is DateTimeDataField { DateTimeFormat: DateTimeFormat.Date }
            ? string.Create(CultureInfo.InvariantCulture, $"{time:yyyy-MM-dd}")
            : string.Create(CultureInfo.InvariantCulture, $"{time:s}.{fractionNs:D9}{zone}");
    }
}
