using System.Text;
using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>Classifies the values of cells.</summary>
internal static class CellValues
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

    public static bool IsNumber(TableCell cell) => cell.Kind != CellKind.String && CsvNumbers.Read(cell.Text, out _) != CsvNumberKind.None;

    /// <summary>Whether a cell is a word that sensors report, also in place of a number.</summary>
    public static bool IsState(TableCell cell) => States.Contains(cell.ToString());
}
