using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Carries through the CSV of a sheet what only matters once the rows and their columns are known. Reads one pass; not thread-safe.</summary>
/// <param name="ignored">The columns that the user leaves out.</param>
internal sealed class SheetMarks(string[] ignored)
{
    /// <summary>Stands for a formula without a saved value.</summary>
    public const string NoResult = "?";

    private const char Merged = '^';

    private int? _timeAt;

    /// <summary>Returns the cell for the further rows that a cell is merged over.</summary>
    public static string Continue(string cell) => cell is "" or NoResult or ['"', ..] ? cell : Merged + cell;

    /// <summary>Replaces the marks in a row.</summary>
    /// <exception cref="MalformedMessageException">A value of the table is missing, because its formula was never calculated.</exception>
    public TableRow Resolve(TableRow row)
    {
        _timeAt ??= Array.FindIndex(row.Cells, IsTime);
        for (int i = 0; i < row.Cells.Length; i++)
        {
            if (row.Cells[i] is { Kind: CellKind.Number, Text: [(byte)Merged, ..] } number)
            {
                row.Cells[i] = new TableCell(number.Bytes[1..], CellKind.Merged);
            }
            else if (LacksResult(row.Cells[i]))
            {
                row.Cells[i] = IsTotal(row) || IsIgnored(row.Names, i) ? TableCell.Empty : throw new MalformedMessageException(
                    $"The formula in row {row.Line}, column {i + 1} has no saved value. Open the workbook in a spreadsheet program, and save it.");
            }
        }

        return row;
    }

    private static bool IsTime(TableCell cell) => TimeShapes.Of(cell.ToString()) != TimeShape.None;

    private static bool LacksResult(TableCell cell) => cell.Kind == CellKind.Number && cell.Text.SequenceEqual("?"u8);

    // Unlike the first row, it has no time.
    private bool IsTotal(TableRow row) =>
        _timeAt is >= 0 and int at && row.Cells.ElementAtOrDefault(at) is var time && !LacksResult(time) && !IsTime(time);

    private bool IsIgnored(string[] names, int index) =>
        Array.Exists(ignored, stated => ColumnNames.Find(stated, Array.ConvertAll(names, ColumnNames.Normalize), names) == index);
}
