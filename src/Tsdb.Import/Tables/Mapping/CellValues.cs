using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Import.Csv;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>Classifies the values of cells.</summary>
internal static partial class CellValues
{
    private const int MaxPlaceholderBytes = 12;

    private static readonly HashSet<string> States = new(StringComparer.OrdinalIgnoreCase)
    {
        "true", "false", "yes", "no", "on", "off", "open", "closed", "locked", "unlocked", "online", "offline", "ok", "unavailable", "unknown", "error", "err",
    };

    /// <summary>Whether a cell stands for a missing number.</summary>
    public static bool IsMissing(TableCell cell) => cell.Text is not [.., >= (byte)'0' and <= (byte)'9']
        && (CsvNumbers.IsMissing(cell.Text) || (cell.Text.Length <= MaxPlaceholderBytes && Placeholder().IsMatch(cell.ToString())));

    /// <summary>Whether a cell is a code such as <c>007</c>, which a number cannot represent.</summary>
    public static bool HasLeadingZero(TableCell cell) => cell.Text is [(byte)'0', _, ..] && IsDigits(cell);

    public static bool IsDigits(TableCell cell) => !cell.Text.ContainsAnyExceptInRange((byte)'0', (byte)'9');

    public static bool IsNumber(TableCell cell) =>
        cell.Kind != CellKind.String && CsvNumbers.Read(WithoutSymbol(cell, ColumnRole.Field, out _).Text, out _) != CsvNumberKind.None;

    /// <summary>Whether a cell is a number whose unit or sign is uncertain, such as <c>5 kW</c> or <c>(5)</c>.</summary>
    public static bool IsQuantity(TableCell cell) => Quantity().IsMatch(cell.ToString());

    /// <summary>Returns the number in a formatted cell such as <c>+40%</c>, <c>−$1.50</c> or <c>($1.50)</c>, and any other cell as it is.</summary>
    /// <param name="cell">The cell.</param>
    /// <param name="role">Only a stated float may have a unit in letters, or parentheses without a currency, which can also mark an estimate.</param>
    /// <param name="symbol">The unit or currency that was removed; null if none.</param>
    public static TableCell WithoutSymbol(TableCell cell, ColumnRole role, out string? symbol)
    {
        symbol = null;
        if (cell.Text is not [.., (byte)'-'] && Ascii.IsValid(cell.Text) && !cell.Text.ContainsAny(role == ColumnRole.Float ? "%$ ("u8 : "%$"u8))
        {
            return cell;
        }

        Match parts = Formatted().Match(AccountingNegative().Replace(cell.ToString(), "-$1$2$3"));
        bool isUncertain = parts.Groups["unit"].Success || (cell.Text is [(byte)'(', ..] && !Currency().IsMatch(cell.ToString()));
        if (!parts.Success || (isUncertain && role != ColumnRole.Float))
        {
            return cell;
        }

        byte[] number = Encoding.UTF8.GetBytes(parts.Result("${sign}${number}").Replace('−', '-'));
        if (CsvNumbers.Read(number, out _) == CsvNumberKind.None)
        {
            return cell;
        }

        symbol = parts.Groups["symbol"].Success ? parts.Groups["symbol"].Value : null;
        return cell with { Bytes = number };
    }

    /// <summary>Whether a cell is text with a year or a month, such as <c>2024-Q1</c> or <c>March</c>.</summary>
    public static bool IsPeriod(TableCell cell) => !IsNumber(cell) && Period().IsMatch(cell.ToString());

    /// <summary>Whether a cell is a word that sensors report, also in place of a number.</summary>
    public static bool IsState(TableCell cell) => States.Contains(cell.ToString());

    [GeneratedRegex(
        @"^(?<sign>[-+−])?((?<symbol>\p{Sc})\s?)?(?<number>-?[0-9]([0-9.,'\s]{0,30}[0-9])?)" +
        @"(\s?(?<symbol>[%\p{Sc}]|°[CF]?)|\s(?<symbol>(?<unit>[\p{L}/²³]{1,5})))?\z")]
    private static partial Regex Formatted();

    // Dashes and stars as a display shows them, and the errors of spreadsheets.
    [GeneratedRegex(@"^([-–—]+([.,:][-–—]+)*|\*{2,}|\?+|/{2,}|(?i:nan|n\.a\.?)|#(VALUE!|DIV/0!|REF!|NUM!|NULL!|NAME\?|NV|WERT!))\z")]
    private static partial Regex Placeholder();

    [GeneratedRegex(
        @"(?<![0-9])(19|20)[0-9]{2}(?![0-9])|\b(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|(sep|nov|dec)(t?ember)?|oct(ober)?)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Period();

    [GeneratedRegex(@"\p{Sc}")]
    private static partial Regex Currency();

    [GeneratedRegex(@"^(\p{Sc})?\s*\(([^-+−()]+)\)\z|^([^-+−()]+)-\z")]
    private static partial Regex AccountingNegative();

    [GeneratedRegex(@"^-?[0-9]+([.,][0-9]+\s?|\s)[\p{L}/²³]{1,5}\z|^\([0-9.,]+\)\z")]
    private static partial Regex Quantity();
}
