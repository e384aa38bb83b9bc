using System.Globalization;
using Tsdb.Import.Columnar;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables.Inputs;

/// <summary>Reads a Parquet column as the cells of a table.</summary>
internal static class ColumnCells
{
    /// <summary>Returns the role that stores every value of a column exactly, and with one type; null if the inferred role does.</summary>
    public static ColumnRole? RoleOf(ParquetColumn column) => column.Type switch
    {
        { Form: ValueForm.Unsigned, Bits: 64 } => ColumnRole.Unsigned,
        { Form: ValueForm.Signed or ValueForm.Unsigned } => ColumnRole.Integer,
        { Form: ValueForm.Decimal, Scale: 0, Precision: > DecimalNumber.SafeDigits } => ColumnRole.Integer,
        _ when column.Kind == ColumnKind.Real => ColumnRole.Float,
        _ when column.Kind == ColumnKind.Text => ColumnRole.String,
        _ => null,
    };

    /// <summary>Returns the first decimal of a column that the field of <see cref="RoleOf"/> cannot hold; null if there is none.</summary>
    /// <exception cref="InvalidDataException">The column cannot be read.</exception>
    public static DecimalNumber? FindInexact(ColumnReader reader, ParquetColumn column)
    {
        return column is { Kind: ColumnKind.Real, Type: { Form: ValueForm.Decimal, Precision: > DecimalNumber.SafeDigits } }
            ? Array.Find(reader.ReadDecimals(column), number => IsTooLong(number?.ExactText, column.Type.Scale))
            : null;

        static bool IsTooLong(string? digits, int scale) => digits is not null && (scale > 0 || !long.TryParse(digits, CultureInfo.InvariantCulture, out _));
    }

    /// <summary>Returns a function from the index of a row to its cell. The column must not be a map, or unsupported.</summary>
    public static Func<int, TableCell> Read(ColumnReader reader, ParquetColumn column)
    {
        switch (column.Kind)
        {
            case ColumnKind.Time:
                Int128?[] times = reader.ReadOptionalTimes(column, integerUnitNs: null);
                return row => Cell(times[row] is { } timeNs ? Format(timeNs, column.Type) : null, CellKind.Text);
            case ColumnKind.Real when column.Type.Form == ValueForm.Decimal:
                DecimalNumber?[] decimals = reader.ReadDecimals(column);
                return row => Cell(decimals[row]?.ToString(), CellKind.Number);
            case ColumnKind.Real:
                double?[] numbers = reader.ReadValues(column);
                return row => Cell(numbers[row]?.ToString(CultureInfo.InvariantCulture), CellKind.Number);
            default:
                string?[] texts = reader.ReadTexts(column);
                CellKind kind = column.Type.Form is ValueForm.Signed or ValueForm.Unsigned ? CellKind.Integer : CellKind.String;
                return row => Cell(texts[row], kind);
        }
    }

    public static TableCell Cell(string? text, CellKind kind) => text is null ? TableCell.Empty : new(System.Text.Encoding.UTF8.GetBytes(text), kind);

    // A timestamp that is not adjusted to UTC is a local time, as in CSV. One beyond the years 1 to 9999 is a number of nanoseconds.
    private static string Format(Int128 timeNs, ColumnType type)
    {
        long fractionNs = (long)(((timeNs % Timestamps.NsPerSecond) + Timestamps.NsPerSecond) % Timestamps.NsPerSecond);
        Int128 seconds = (timeNs - fractionNs) / Timestamps.NsPerSecond;
        if (seconds < DateTimeOffset.MinValue.ToUnixTimeSeconds() || seconds > DateTimeOffset.MaxValue.ToUnixTimeSeconds())
        {
            return timeNs.ToString(CultureInfo.InvariantCulture);
        }

        var time = DateTimeOffset.FromUnixTimeSeconds((long)seconds);
        string zone = type.IsLocal ? "" : "Z";
        return type.Form == ValueForm.Date
            ? string.Create(CultureInfo.InvariantCulture, $"{time:yyyy-MM-dd}")
            : string.Create(CultureInfo.InvariantCulture, $"{time:s}.{fractionNs:D9}{zone}");
    }
}
