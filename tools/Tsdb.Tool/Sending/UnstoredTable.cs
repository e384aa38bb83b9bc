using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Tool.Sending;

/// <summary>Stands for a table of which nothing can be read. It keeps its mapping in memory.</summary>
internal sealed class UnstoredTable : IStoredTable
{
    public string? MappingJson { get; private set; }

    /// <inheritdoc/>
    public Task<StoredColumns> ReadColumnsAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new StoredColumns(StoredColumns.None.Tags, StoredColumns.None.Fields, MappingJson));

    /// <inheritdoc/>
    public Task<bool> TrySaveMappingAsync(string? expectedJson, string? json, CancellationToken cancellationToken)
    {
        MappingJson = json;
        return Task.FromResult(true);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredRow> SelectAsync(string query, CancellationToken cancellationToken) =>
        throw new UnreadableTableException("the server does not allow it");

    /// <inheritdoc/>
    public Task DeleteAsync(RowSelection rows, CancellationToken cancellationToken) =>
        throw new IOException("--replace needs the permissions read and admin. Nothing was written.");
}
