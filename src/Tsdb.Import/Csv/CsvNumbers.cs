using System.Text;
using Tsdb.Import.Exposition;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Import.Csv;

/// <summary>Reads the values in cells: <c>1234.5</c>, <c>1,234.5</c>, <c>1.234,5</c>, <c>1 234,5</c>.</summary>
internal static class CsvNumbers
{
    /// <summary>The error message for an ambiguous number.</summary>
    public const string Ambiguity =
        "is ambiguous: it may contain a decimal or a thousands separator; specify decimal=point or decimal=comma";

    private const int MaxBytes = 400; // the largest double, written out
    private const int GroupDigits = 3;

    private static readonly string[] MissingValues = ["n/a", "na", "#n/a", "null", "none", "-", "--", "\\N"];

    // Space, apostrophes, no-break space and narrow no-break space.
    private static readonly byte[][] GroupSeparators = [.. ((string[])[".", ",", " ", "'", "\u2019", "\u00A0", "\u202F"]).Select(Encoding.UTF8.GetBytes)];

    /// <summary>Returns true if a cell is empty or a missing-value placeholder.</summary>
    public static bool IsMissing(ReadOnlySpan<byte> cell)
    {
        foreach (string word in MissingValues)
        {
            if (Ascii.EqualsIgnoreCase(cell, word))
            {
                return true;
            }
        }

        return cell.IsEmpty;
    }

    /// <summary>Reads a cell with either decimal separator.</summary>
    /// <param name="cell">The cell.</param>
    /// <param name="value">Its value; with a decimal point if it is ambiguous.</param>
    public static CsvNumberKind Read(ReadOnlySpan<byte> cell, out double value)
    {
        bool isPoint = TryRead(cell, '.', out value);
        if (isPoint && !cell.ContainsAny((byte)'.', (byte)','))
        {
            return CsvNumberKind.Plain;
        }

        bool isComma = TryRead(cell, ',', out double withComma);
        value = isPoint ? value : withComma;
        return isPoint ? (isComma ? CsvNumberKind.Ambiguous : CsvNumberKind.DecimalPoint) : isComma ? CsvNumberKind.DecimalComma : CsvNumberKind.None;
    }

    /// <summary>Reads a cell with a known decimal separator.</summary>
    public static bool TryRead(ReadOnlySpan<byte> cell, char decimalSeparator, out double value)
    {
        value = 0;
        return ((decimalSeparator == '.' || !cell.Contains((byte)'.')) && ExpositionText.TryReadNumber(cell, out value))
            || (cell.Length is > 0 and <= MaxBytes && TryReadLocalized(cell, (byte)decimalSeparator, out value));
    }

    private static bool TryReadLocalized(ReadOnlySpan<byte> cell, byte decimalSeparator, out double value)
    {
        Span<byte> plain = stackalloc byte[cell.Length];
        int sign = cell[0] is (byte)'-' or (byte)'+' ? 1 : 0;
        int length = sign + CountDigits(cell[sign..]);
        cell[..length].CopyTo(plain);
        ReadOnlySpan<byte> rest = cell[length..];
        if (length - sign is > 0 and <= GroupDigits && cell[sign] != '0' && GroupSeparatorAt(rest, decimalSeparator) is { } separator)
        {
            while (rest.StartsWith(separator) && CountDigits(rest[separator.Length..]) == GroupDigits)
            {
                rest.Slice(separator.Length, GroupDigits).CopyTo(plain[length..]);
                length += GroupDigits;
                rest = rest[(separator.Length + GroupDigits)..];
            }

            // A number with an exponent has no thousands separators: 1.234E+05.
            if (rest.ContainsAny((byte)'e', (byte)'E'))
            {
                value = 0;
                return false;
            }
        }

        rest.CopyTo(plain[length..]);
        plain = plain[..(length + rest.Length)];
        plain.Replace(decimalSeparator, (byte)'.');
        value = 0;
        return (decimalSeparator == '.' || !rest.Contains((byte)'.')) && FloatText.TryParse(plain, out value) && double.IsFinite(value);
    }

    private static byte[]? GroupSeparatorAt(ReadOnlySpan<byte> text, byte decimalSeparator)
    {
        foreach (byte[] separator in GroupSeparators)
        {
            if (separator[0] != decimalSeparator && text.StartsWith(separator))
            {
                return separator;
            }
        }

        return null;
    }

    private static int CountDigits(ReadOnlySpan<byte> text) => text.IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and int count ? count : text.Length;
}

/// <summary>The decimal separator that a cell implies.</summary>
internal enum CsvNumberKind : byte
{
    /// <summary>It is not a number.</summary>
    None,

    /// <summary>It has neither a point nor a comma.</summary>
    Plain,

    /// <summary>It is a number only with a decimal point.</summary>
    DecimalPoint,

    /// <summary>It is a number only with a decimal comma.</summary>
    DecimalComma,

    /// <summary>It is a different number with each, such as <c>1.234</c>.</summary>
    Ambiguous,
}
