using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>Classifies the values of cells.</summary>
internal static partial class CellValues
{
    private static readonly HashSet<string> States = new(StringComparer.OrdinalIgnoreCase)
    {
        "true", "false", "yes", "no", "on", "off", "open", "closed", "locked", "unlocked", "online", "offline", "ok", "unavailable", "unknown", "error", "err",
    };

    /// <summary>Whether a cell stands for a missing number.</summary>
    public static bool IsMissing(TableCell cell) => CsvNumbers.IsMissing(cell.Text) || Ascii.EqualsIgnoreCase(cell.Text, "nan"u8);

    /// <summary>Whether a cell is a code such as <c>007</c>, which a number cannot represent.</summary>
    public static bool HasLeadingZero(TableCell cell) => cell.Text is [(byte)'0', _, ..] && IsDigits(cell);

    public static bool IsDigits(TableCell cell) => !cell.Text.AsSpan().ContainsAnyExceptInRange((byte)'0', (byte)'9');

    public static bool IsNumber(TableCell cell) =>
        cell.Kind != CellKind.String && CsvNumbers.Read(WithoutSymbol(cell, out _).Text, out _) != CsvNumberKind.None;

    /// <summary>Whether a cell is a number with a unit that may change from row to row, such as <c>5 kW</c>.</summary>
    public static bool IsQuantity(TableCell cell) => Quantity().IsMatch(cell.ToString());

    /// <summary>Returns the number in a formatted cell such as <c>40%</c> or <c>−$1.50</c>, and any other cell as it is.</summary>
    /// <param name="cell">The cell.</param>
    /// <param name="symbol">The unit or currency that was removed; null if none.</param>
    public static TableCell WithoutSymbol(TableCell cell, out string? symbol)
    {
        symbol = null;
        if ((Ascii.IsValid(cell.Text) && !cell.Text.AsSpan().ContainsAny("%$"u8)) || Formatted().Match(cell.ToString()) is not { Success: true } parts)
        {
            return cell;
        }

        byte[] number = Encoding.UTF8.GetBytes(parts.Result("${sign}${number}").Replace('−', '-'));
        if (CsvNumbers.Read(number, out _) == CsvNumberKind.None)
        {
            return cell;
        }

        symbol = parts.Groups["symbol"].Success ? parts.Groups["symbol"].Value : null;
        return cell with { Text = number };
    }

    /// <summary>Whether a cell is a word that sensors report, also in place of a number.</summary>
    public static bool IsState(TableCell cell) => States.Contains(cell.ToString());

    [GeneratedRegex(@"^(?<sign>[-−])?((?<symbol>\p{Sc})\s?)?(?<number>-?[0-9]([0-9.,'\s]{0,30}[0-9])?)(\s?(?<symbol>[%\p{Sc}]|°[CF]?))?\z")]
    private static partial Regex Formatted();

    [GeneratedRegex(@"^-?[0-9]+([.,][0-9]+\s?|\s)[\p{L}/²³]{1,5}\z")]
    private static partial Regex Quantity();
}
