using System.Text;
using Tsdb.Import.Lines;
using Tsdb.Ingest;

namespace Tsdb.Import.Tables.Sources;

/// <summary>A row of a table in any format.</summary>
/// <param name="Line">The line on which it starts, or its number in a binary file; from 1.</param>
/// <param name="Names">The name of each cell. Consecutive rows with the same names share the array.</param>
/// <param name="Cells">The cells.</param>
internal sealed record TableRow(long Line, string[] Names, TableCell[] Cells)
{
    /// <summary>Why the row cannot be read; it then has no cells.</summary>
    public WriteError? Error { get; private init; }

    /// <summary>The cells of a CSV record that does not fit its table.</summary>
    public string[] UnfitCells { get; init; } = [];

    /// <summary>The number of its last cells that come from the JSON object around the rows.</summary>
    public int EnvelopeCells { get; init; }

    public static TableRow Unreadable(long line, ReadOnlySpan<byte> text, string reason) =>
        new(line, [], []) { Error = new WriteError(line, LineResults.Excerpt(text), reason) };

    public WriteError Reject(string reason) => new(Line, LineResults.Excerpt(Encoding.UTF8.GetBytes(string.Join(" | ", Cells))), reason);
}

/// <summary>A value as UTF-8 text; empty for none.</summary>
internal readonly record struct TableCell(ReadOnlyMemory<byte> Bytes, CellKind Kind = CellKind.Text)
{
    public static TableCell Empty => default;

    public ReadOnlySpan<byte> Text => Bytes.Span;

    public override string ToString() => Encoding.UTF8.GetString(Text);
}

/// <summary>What its file declares about a cell.</summary>
internal enum CellKind
{
    /// <summary>Nothing. Devices also put numbers in JSON strings.</summary>
    Text,

    /// <summary>A number with a decimal point, if any, and no thousands separators.</summary>
    Number,

    /// <summary>A value of a column that can hold only integers.</summary>
    Integer,

    /// <summary>A value of a column that can hold only strings. Even an empty one is a value.</summary>
    String,

    /// <summary>A JSON array that is stored as its text.</summary>
    Array,

    /// <summary>A number that a sheet merges over several rows, after the first. As a tag it holds for each; as a field it counts once.</summary>
    Merged,
}
