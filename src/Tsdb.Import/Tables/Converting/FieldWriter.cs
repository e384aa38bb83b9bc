using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Writes cells as the field values of line protocol.</summary>
/// <param name="decimalSeparator">That of the table; null if it is unknown.</param>
/// <param name="prefersPoint">See <see cref="TableSource.PrefersPoint"/>.</param>
internal sealed class FieldWriter(char? decimalSeparator, bool prefersPoint)
{
    private const int MaxNumberBytes = 48;
    private const int MaxPlainBytes = 15; // a float holds so many digits exactly
    private const double ExactLimit = 1L << 53;

    /// <remarks>"none" is also a state, as of an alarm, while Python writes a missing number as "None".</remarks>
    public static bool HasValue(TableCell cell, ColumnRole role)
    {
        if (cell.Kind == CellKind.Merged)
        {
            return false;
        }

        return role == ColumnRole.String
            ? cell.Text.Length > 0 || cell.Kind == CellKind.String
            : !CellValues.IsMissing(cell) || (role == ColumnRole.Field && "none"u8.SequenceEqual(cell.Text));
    }

    /// <summary>Returns the role of a column, or that of strings for a code such as <c>007</c>.</summary>
    public static ColumnRole RoleOf(TableCell cell, TableColumn column) =>
        column.Role == ColumnRole.Field && CellValues.HasLeadingZero(cell) && !ColumnNames.IsReading(column.Key) ? ColumnRole.String : column.Role;

    /// <summary>Copies a float with only digits, a sign and a decimal separator, as most are. Returns false for any other cell.</summary>
    public bool TryWritePlain(TableCell cell, ColumnRole role, ArrayBufferWriter<byte> line)
    {
        ReadOnlySpan<byte> text = cell.Text;
        ReadOnlySpan<byte> digits = text is [(byte)'-', .. var rest] ? rest : text;
        if (role is not (ColumnRole.Field or ColumnRole.Float) || digits.Length is 0 or > MaxPlainBytes || digits is [(byte)'0', >= (byte)'0', ..])
        {
            return false;
        }

        char? separator = cell.Kind == CellKind.Number || (decimalSeparator is null && prefersPoint) ? '.' : decimalSeparator;
        Span<byte> copy = line.GetSpan(text.Length);
        text.CopyTo(copy);
        for (int i = 0; i < digits.Length; i++)
        {
            if (digits[i] == separator && i > 0 && i < digits.Length - 1)
            {
                (copy[text.Length - digits.Length + i], separator) = ((byte)'.', null);
            }
            else if (!char.IsAsciiDigit((char)digits[i]))
            {
                return false;
            }
        }

        line.Advance(text.Length);
        return true;
    }

    /// <summary>Writes a cell that has a value.</summary>
    /// <returns>Null, or why the cell is invalid, as the end of a sentence.</returns>
    public string? Write(TableCell cell, ColumnRole role, ArrayBufferWriter<byte> line)
    {
        if (role == ColumnRole.String || (role == ColumnRole.Field && cell.Kind == CellKind.Array))
        {
            return WriteString(cell, line);
        }

        if (role == ColumnRole.Boolean || (role == ColumnRole.Field && IsBoolean(cell.Text)))
        {
            return WriteBoolean(cell, line);
        }

        char? separator = cell.Kind is CellKind.Number or CellKind.Integer ? '.' : decimalSeparator;
        if (separator is null || !CsvNumbers.TryRead(cell.Text, separator.Value, out double value))
        {
            CsvNumberKind kind = CsvNumbers.Read(cell.Text, out value);
            if (kind == CsvNumberKind.None)
            {
                return role == ColumnRole.Field && cell.Kind != CellKind.Number ? WriteString(cell, line) : "is not a valid number";
            }

            if (separator is not null)
            {
                return $"is not a number with the decimal {(separator == '.' ? "point" : "comma")} of this table";
            }

            if (kind == CsvNumberKind.Ambiguous && (!prefersPoint || cell.Text.Contains((byte)',')))
            {
                return CsvNumbers.Ambiguity;
            }
        }

        return WriteNumber(cell, value, role, line);
    }

    public static void Format<T>(T number, ArrayBufferWriter<byte> line)
        where T : IUtf8SpanFormattable
    {
        number.TryFormat(line.GetSpan(MaxNumberBytes), out int length, default, CultureInfo.InvariantCulture);
        line.Advance(length);
    }

    private static bool IsBoolean(ReadOnlySpan<byte> text) => Ascii.EqualsIgnoreCase(text, "true"u8) || Ascii.EqualsIgnoreCase(text, "false"u8);

    // Whole numbers are floats too, since the next one may have a fraction, unless a float would round them.
    private static string? WriteNumber(TableCell cell, double value, ColumnRole role, ArrayBufferWriter<byte> line)
    {
        bool isWide = Math.Abs(value) >= ExactLimit;
        if (isWide && role != ColumnRole.Float && Int128.TryParse(cell.Text, CultureInfo.InvariantCulture, out Int128 wide))
        {
            if (wide < long.MinValue || wide > ulong.MaxValue)
            {
                return "does not fit 64 bits; give its column the role float or string";
            }

            return WriteInteger(wide, isUnsigned: role == ColumnRole.Unsigned || wide > long.MaxValue, line);
        }

        if (role is not (ColumnRole.Integer or ColumnRole.Unsigned))
        {
            Format(value, line);
            return double.IsFinite(value) ? null : "is not a finite number";
        }

        return double.IsInteger(value) && !isWide ? WriteInteger((long)value, isUnsigned: role == ColumnRole.Unsigned, line) : "is not an integer";
    }

    private static string? WriteInteger(Int128 value, bool isUnsigned, ArrayBufferWriter<byte> line)
    {
        Format(value, line);
        line.Write(isUnsigned ? "u"u8 : "i"u8);
        return isUnsigned && value < 0 ? "is negative" : null;
    }

    private static string? WriteBoolean(TableCell cell, ArrayBufferWriter<byte> line)
    {
        string word = cell.ToString().ToLowerInvariant();
        bool isTrue = word is "true" or "yes" or "on" or "1";
        line.Write(isTrue ? "true"u8 : "false"u8);
        return isTrue || word is "false" or "no" or "off" or "0" ? null : "is not true, false, yes, no, on, off, 1 or 0";
    }

    private static string? WriteString(TableCell cell, ArrayBufferWriter<byte> line)
    {
        Encoding.UTF8.GetBytes(LineSyntax.Quote(cell.ToString()), line);
        return Utf8.IsValid(cell.Text) ? null : $"is not valid UTF-8; {ImportText.EncodingRemedy}";
    }
}
