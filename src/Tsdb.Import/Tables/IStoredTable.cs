using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;

namespace Tsdb.Import.Tables;

/// <summary>The measurement that an import writes to, in its database and retention policy: in this process, or on a server.</summary>
internal interface IStoredTable
{
    /// <summary>False if the caller must learn nothing about the stored values.</summary>
    bool MayRead => true;

    Task<StoredColumns> ReadColumnsAsync(CancellationToken cancellationToken);

    /// <summary>Saves a mapping durably, and returns true, if the stored one is still the expected. Null stands for none.</summary>
    Task<bool> TrySaveMappingAsync(string? expectedJson, string? json, CancellationToken cancellationToken);

    /// <summary>Returns the rows of an InfluxQL <c>SELECT</c>. They have their tags if it has <c>GROUP BY *</c>.</summary>
    /// <exception cref="UnreadableTableException">The query was refused, or has failed.</exception>
    IAsyncEnumerable<StoredRow> SelectAsync(string query, CancellationToken cancellationToken);

    /// <summary>Returns what the rule for equal keys would do with lines, which needs no right to read; null if that is not known.</summary>
    Task<RowCheck?> CheckAsync(ReadOnlyMemory<byte> lines, TableRequest request, CancellationToken cancellationToken) => Task.FromResult<RowCheck?>(null);

    /// <summary>Deletes rows, and then forgets the fields without values that are named like their tags.</summary>
    Task DeleteAsync(RowSelection rows, CancellationToken cancellationToken);
}

/// <summary>The key of a row of a result.</summary>
internal sealed record StoredRow(IReadOnlyList<Label> Tags, long TimeNs);

/// <summary>The stored rows cannot be counted. That does not stop an import, which may write without the right to read.</summary>
internal sealed class UnreadableTableException(string reason) : Exception(reason)
{
    /// <summary>Returns true for the error of a query whose database or policy the import is about to create.</summary>
    public static bool MeansEmpty(TsdbErrorCode code) => code is TsdbErrorCode.DatabaseNotFound or TsdbErrorCode.RetentionPolicyNotFound;
}
