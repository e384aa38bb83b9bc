namespace Tsdb.Import.Csv;

/// <summary>The apostrophe that keeps a spreadsheet from evaluating a cell. The web UI has the same rule in <c>series/export.ts</c>.</summary>
/// <remarks>Text that already looks escaped gets another apostrophe, so that removing one always restores it.</remarks>
internal static class SpreadsheetText
{
    /// <summary>Returns the cell for a text.</summary>
    /// <param name="text">The text.</param>
    /// <param name="isForSpreadsheet">False to escape only what <see cref="Unescape"/> would change.</param>
    public static string Escape(string text, bool isForSpreadsheet) =>
        (isForSpreadsheet || text.StartsWith('\'')) && text.AsSpan().TrimStart('\'') is [var first, ..] && StartsFormula(first) ? $"'{text}" : text;

    public static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> cell) =>
        cell is [(byte)'\'', ..] && cell.TrimStart((byte)'\'') is [var first, ..] && StartsFormula((char)first) ? cell[1..] : cell;

    private static bool StartsFormula(char first) => first is '=' or '+' or '-' or '@' or '\t' or '\r';
}
