using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Tool.Columnar;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a Parquet file as a table.</summary>
/// <param name="columns">The file's columns.</param>
/// <param name="partitions">The Hive partitions in its path, which are further columns.</param>
/// <param name="groups">Its row groups, which are enumerated several times.</param>
internal sealed class ParquetTable(List<ParquetColumn> columns, Dictionary<string, string> partitions, IEnumerable<ColumnReader> groups)
{
    private readonly string[] _names = [.. columns.Select(column => column.Name), .. partitions.Keys];

    /// <exception cref="InvalidDataException">A column that is not ignored cannot be read, or a value would not be stored exactly.</exception>
    public IAsyncEnumerable<TextChunk> ReadAsync(TableFile table, CancellationToken cancellationToken)
    {
        TableRequest request = table.CreateRequest();
        string[] keys = ColumnNames.KeysOf(_names);
        ColumnRole?[] stated = FindStatedRoles(request.Columns, keys);
        IEnumerable<string> unreadable =
            from column in columns.Index()
            where column.Item.Kind is ColumnKind.Map or ColumnKind.Unsupported && stated[column.Index] != ColumnRole.Ignore
            select $"{keys[column.Index]}:ignore";
        if (string.Join(',', unreadable) is { Length: > 0 } remedy)
        {
            throw new InvalidDataException($"it has columns of types that a row cannot hold; skip them with --columns {remedy}");
        }

        RequireExactValues(keys, stated);
        Dictionary<string, ColumnRole?> declared = keys.Zip(columns.Select(ColumnCells.RoleOf)).ToDictionary();
        request = request with
        {
            Columns = [.. partitions.Keys.Select(key => new TableColumn(key, ColumnRole.Tag)), .. request.Columns],
            DeclaredRole = declared.GetValueOrDefault,
        };
        IEnumerable<TableRow> rows = ReadRows(stated);
        return table.ReadAsync(request, new TableSource(rows.ToAsyncEnumerable()), again: rows.ToAsyncEnumerable(), cancellationToken);
    }

    // As in the mapping, the last role that is stated for a column counts.
    private ColumnRole?[] FindStatedRoles(IEnumerable<TableColumn> stated, string[] keys)
    {
        var roles = new ColumnRole?[keys.Length];
        foreach (TableColumn column in stated)
        {
            if (ColumnNames.Find(column.Key, keys, _names) is { } index)
            {
                roles[index] = column.Role;
            }
        }

        return roles;
    }

    // Before any row is sent: the remedy may be another type, which must not meet the values of a partial import.
    private void RequireExactValues(string[] keys, ColumnRole?[] stated)
    {
        foreach (ColumnReader group in groups)
        {
            foreach ((int index, ParquetColumn column) in columns.Index().Where(column => stated[column.Index] is null or ColumnRole.Field))
            {
                ColumnCells.RequireExact(group, column, keys[index]);
            }
        }
    }

    private IEnumerable<TableRow> ReadRows(ColumnRole?[] stated)
    {
        if (stated.Take(columns.Count).All(role => role == ColumnRole.Ignore))
        {
            throw new InvalidDataException("it has no column that is not ignored");
        }

        TableCell[] constants = [.. partitions.Values.Select(value => ColumnCells.Cell(value, CellKind.Text))];
        long number = 0;
        foreach (ColumnReader group in groups)
        {
            Func<int, TableCell>[] cells = [.. Enumerable.Range(0, columns.Count).Select(index => ReadColumn(group, index))];
            for (int row = 0; row < group.RowCount; row++)
            {
                yield return new TableRow(++number, _names, [.. cells.Select(cellAt => cellAt(row)), .. constants]);
            }
        }

        Func<int, TableCell> ReadColumn(ColumnReader group, int index) =>
            stated[index] == ColumnRole.Ignore ? _ => TableCell.Empty : ColumnCells.Read(group, columns[index]);
    }
}
