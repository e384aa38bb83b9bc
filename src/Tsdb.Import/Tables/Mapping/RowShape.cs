using System.Text;
using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>The roles of the cells of rows with the same names.</summary>
/// <param name="columns">The column of each cell.</param>
/// <param name="timeKeys">The columns of the table's time.</param>
/// <param name="storedTags">The tags that the table has.</param>
internal sealed class RowShape(TableColumn[] columns, IEnumerable<string> timeKeys, IReadOnlySet<string> storedTags)
{
    private readonly int[] _times = [.. timeKeys.Select(key => Array.FindIndex(columns, column => column.Key == key))];

    /// <summary>The tags by name, so that the order of a JSON object's members does not matter.</summary>
    public MappedCell[] Tags { get; } =
        [.. Map(columns, column => column.Role == ColumnRole.Tag).OrderBy(tag => tag.Column.StoredName, StringComparer.Ordinal)];

    /// <summary>The cells that an earlier import has stored as tags, but this one does not.</summary>
    public MappedCell[] FormerTags { get; } = [.. Map(columns, column => column.Role != ColumnRole.Tag && storedTags.Contains(column.StoredName))];

    public MappedCell[] Fields { get; } = [.. Map(columns, column => column.IsField)];

    /// <summary>The index of the first time cell, for messages.</summary>
    public int TimeIndex => Math.Max(0, _times.FirstOrDefault());

    /// <summary>Returns the time cells, joined with spaces; empty if one of them is.</summary>
    public ReadOnlySpan<byte> TimeOf(TableRow row)
    {
        ReadOnlySpan<byte> text = [];
        foreach (int index in _times)
        {
            if (index < 0 || row.Cells[index].Text.Length == 0)
            {
                return [];
            }

            text = text.Length == 0 ? row.Cells[index].Text : (byte[])[.. text, (byte)' ', .. row.Cells[index].Text];
        }

        return text;
    }

    private static IEnumerable<MappedCell> Map(TableColumn[] columns, Predicate<TableColumn> isWanted) =>
        from cell in columns.Index()
        where isWanted(cell.Item)
        select new MappedCell(cell.Index, cell.Item, Encoding.UTF8.GetBytes(LineSyntax.EscapeName(cell.Item.StoredName) + "="));
}

/// <summary>The index of a cell, its column, and the line protocol before its value.</summary>
internal readonly record struct MappedCell(int Index, TableColumn Column, byte[] Prefix);
