using System.Text;
using Tsdb.Import.Csv;

namespace Tsdb.Import.Tables.Sources;

/// <summary>One of the first records of a CSV file: a title, a header or a row. Not thread-safe.</summary>
/// <param name="text">Its bytes, without the line ending.</param>
/// <param name="fields">Its cells; not kept.</param>
/// <param name="end">The bytes and lines of the file up to its end.</param>
internal sealed class CsvRecord(byte[] text, CsvFields fields, (int Bytes, int Lines) end)
{
    private int? _timeAt;

    public byte[] Text => text;

    public (int Bytes, int Lines) End => end;

    public string[] Cells { get; } = fields.ToNames();

    /// <summary>The number of cells without the empty ones at the end.</summary>
    public int Filled { get; } = fields.FilledCount;

    /// <summary>False if it has only words.</summary>
    public bool HasNumber { get; } = !CsvLayout.HasOnlyWords(fields);

    /// <summary>The index of the first cell with a time; -1 if there is none.</summary>
    public int TimeAt => _timeAt ??= Array.FindIndex(Cells, cell => TimeShapes.Of(cell) != TimeShape.None);

    public bool HasTime => TimeAt >= 0;

    public bool HasWord => Cells.Any(cell => cell.Any(char.IsLetter));

    public bool NamesATime => Cells.Any(name => ColumnNames.IsTime(ColumnNames.Normalize(name)));

    public static bool IsNumber(string cell) => CsvNumbers.Read(Encoding.UTF8.GetBytes(cell), out _) != CsvNumberKind.None;

    public bool HasNumberBesides(int column) => HasNumber && Cells.Where((_, index) => index != column).Any(IsNumber);

    public int CountNames(int besides) => Cells.Where((name, index) => name.Length > 0 && index != besides).Distinct().Count();
}
