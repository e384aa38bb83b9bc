using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Tool.Columnar;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a Parquet file as a table.</summary>
/// <param name="columns">The file's columns.</param>
/// <param name="partitions">The Hive partitions in its path, which are further columns.</param>
/// <param name="groups">Its row groups, which are enumerated twice.</param>
internal sealed class ParquetTable(List<ParquetColumn> columns, Dictionary<string, string> partitions, IEnumerable<ColumnReader> groups)
{
    private readonly string[] _names = [.. columns.Select(column => column.Name), .. partitions.Keys];

    /// <exception cref="InvalidDataException">A column that is not ignored cannot be read.</exception>
    public IAsyncEnumerable<TextChunk> ReadAsync(TableFile table, CancellationToken cancellationToken)
    {
        TableRequest request = table.CreateRequest();
        string[] keys = ColumnNames.KeysOf(_names);
        bool[] areIgnored = FindIgnored(request.Columns, keys);
        IEnumerable<string> unreadable =
            from column in columns.Index()
            where column.Item.Kind is ColumnKind.Map or ColumnKind.Unsupported && !areIgnored[column.Index]
            select $"{keys[column.Index]}:ignore";
        if (string.Join(',', unreadable) is { Length: > 0 } remedy)
        {
            throw new InvalidDataException($"it has columns of types that a row cannot hold; skip them with --columns {remedy}");
        }

        Dictionary<string, ColumnRole?> declared = keys.Zip(columns.Select(ColumnCells.RoleOf)).ToDictionary();
        request = request with
        {
            Columns = [.. partitions.Keys.Select(key => new TableColumn(key, ColumnRole.Tag)), .. request.Columns],
            DeclaredRole = declared.GetValueOrDefault,
        };
        return table.ReadAsync(
            request, new TableSource(ReadRows(areIgnored).ToAsyncEnumerable()), again: ReadRows(areIgnored).ToAsyncEnumerable(), cancellationToken);
    }

    // As in the mapping, the last role that is stated for a column counts.
    private bool[] FindIgnored(IEnumerable<TableColumn> stated, string[] keys)
    {
        bool[] areIgnored = new bool[keys.Length];
        foreach (TableColumn column in stated)
        {
            if (ColumnNames.Find(column.Key, keys, _names) is { } index)
            {
                areIgnored[index] = column.Role == ColumnRole.Ignore;
            }
        }

        return areIgnored;
    }

    private IEnumerable<TableRow> ReadRows(bool[] areIgnored)
    {
        if (!areIgnored.AsSpan(0, columns.Count).Contains(false))
        {
            throw new InvalidDataException("it has no column that is not ignored");
        }

        TableCell[] constants = [.. partitions.Values.Select(value => ColumnCells.Cell(value, CellKind.Text))];
        long number = 0;
        foreach (ColumnReader group in groups)
        {
            Func<int, TableCell>[] cells = [.. columns.Select((column, index) => areIgnored[index] ? _ => TableCell.Empty : ColumnCells.Read(group, column))];
            for (int row = 0; row < group.RowCount; row++)
            {
                yield return new TableRow(++number, _names, [.. cells.Select(cellAt => cellAt(row)), .. constants]);
            }
        }
    }
}
