using Tsdb.Import.Columnar;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Tables.Inputs;

/// <summary>Reads a Parquet file as a table. A column that cannot be read throws <see cref="InvalidDataException"/>. Not thread-safe.</summary>
/// <param name="file">The file.</param>
/// <param name="footer">Its footer.</param>
/// <param name="partitions">The Hive partitions in its path, which are further columns.</param>
/// <param name="memory">Is charged for a row group.</param>
internal sealed class ParquetTable(Stream file, ParquetFooter footer, Dictionary<string, string> partitions, PassMemory memory) : ITableInput
{
    private readonly string[] _names = [.. footer.Columns.Select(column => column.Name), .. partitions.Keys];
    private readonly Dictionary<int, DecimalNumber?> _inexact = []; // by the index of the column

    /// <inheritdoc/>
    public Stream Bytes => file;

    /// <inheritdoc/>
    public string Context => string.Join('/', partitions);

    /// <inheritdoc/>
    public Task<TableSource> OpenAsync(TableRequest request, CancellationToken cancellationToken)
    {
        string[] keys = new ColumnKeys(request.Stored.Mapping.Columns).Of(_names);
        ColumnRole?[] roles = FindChosenRoles(request, keys);
        RequireReadable(keys, roles);
        RequireExact(keys, roles, cancellationToken);
        return Task.FromResult(new TableSource(ReadRows(roles, cancellationToken).ToAsyncEnumerable()));
    }

    /// <inheritdoc/>
    public ColumnRole? DeclaredRoleOf(string header) => footer.Columns.Find(column => column.Name == header) is { } found ? ColumnCells.RoleOf(found) : null;

    // As in the mapping, the last role that is stated for a column counts, and then the saved one.
    private ColumnRole?[] FindChosenRoles(TableRequest request, string[] keys)
    {
        ColumnRole?[] roles = Array.ConvertAll(keys, key => Array.Find(request.Stored.Mapping.Columns, saved => saved.Key == key)?.ToColumn()?.Role);
        foreach (TableColumn column in request.Columns)
        {
            if (ColumnNames.Find(column.Key, keys, _names) is { } index)
            {
                roles[index] = column.Role;
            }
        }

        return roles;
    }

    private void RequireReadable(string[] keys, ColumnRole?[] roles)
    {
        IEnumerable<string> unreadable =
            from column in footer.Columns.Index()
            where column.Item.Kind is ColumnKind.Map or ColumnKind.Unsupported && roles[column.Index] != ColumnRole.Ignore
            select $"{keys[column.Index]}:ignore";
        if (string.Join(',', unreadable) is { Length: > 0 } remedy)
        {
            throw new TableQuestionException(new(TableRequest.ColumnsParameter, "The file has columns of types that a row cannot hold.", [remedy]));
        }

        if (roles.Take(footer.Columns.Count).All(role => role == ColumnRole.Ignore))
        {
            throw new InvalidDataException("it has no column that is not ignored");
        }
    }

    private void RequireExact(string[] keys, ColumnRole?[] roles, CancellationToken cancellationToken)
    {
        foreach ((int index, ParquetColumn column) in footer.Columns.Index().Where(column => roles[column.Index] is null or ColumnRole.Field))
        {
            if (!_inexact.TryGetValue(index, out DecimalNumber? inexact))
            {
                _inexact[index] = inexact = footer.ReadGroups(file, memory, cancellationToken).Select(group => ColumnCells.FindInexact(group, column))
                    .FirstOrDefault(found => found is not null);
            }

            if (inexact is not null)
            {
                string message = $"The decimal {inexact} in the column \"{column.Name}\" has more digits than a numeric field. "
                    + "The role string keeps them, and float rounds them.";
                throw new TableQuestionException(new(TableRequest.ColumnsParameter, message, [$"{keys[index]}:string", $"{keys[index]}:float"]));
            }
        }
    }

    private IEnumerable<TableRow> ReadRows(ColumnRole?[] roles, CancellationToken cancellationToken)
    {
        TableCell[] constants = [.. partitions.Values.Select(value => ColumnCells.Cell(value, CellKind.Text))];
        long number = 0;
        foreach (ColumnReader group in footer.ReadGroups(file, memory, cancellationToken))
        {
            Func<int, TableCell>[] cells = [.. Enumerable.Range(0, footer.Columns.Count).Select(index => ReadColumn(group, index))];
            for (int row = 0; row < group.RowCount; row++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return new TableRow(++number, _names, [.. cells.Select(cellAt => cellAt(row)), .. constants]);
            }
        }

        Func<int, TableCell> ReadColumn(ColumnReader group, int index) =>
            roles[index] == ColumnRole.Ignore ? _ => TableCell.Empty : ColumnCells.Read(group, footer.Columns[index]);
    }
}
