using System.Diagnostics.CodeAnalysis;

namespace Tsdb;

/// <summary>Offers the members that <see cref="ITsdb"/> implements itself on its classes too, which do not inherit them.</summary>
public static class TsdbExtensions
{
    /// <inheritdoc cref="ITsdb.QueryRecordsAsync{T}(string, object, string, Action{string}, CancellationToken)"/>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    public static IAsyncEnumerable<T> QueryRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        this ITsdb db, string query, object parameters, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(db);
        return db.QueryRecordsAsync<T>(query, parameters, database, onWarning, cancellationToken);
    }

    /// <inheritdoc cref="ITsdb.QuerySqlAsync(string, object, string, CancellationToken)"/>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    public static Task<TsdbTableResult> QuerySqlAsync(
        this ITsdb db, string query, object parameters, string? database = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(db);
        return db.QuerySqlAsync(query, parameters, database, cancellationToken);
    }

    /// <inheritdoc cref="ITsdb.QuerySqlAsync{T}(string, object, string, Action{string}, CancellationToken)"/>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    public static IAsyncEnumerable<T> QuerySqlAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        this ITsdb db, string query, object parameters, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(db);
        return db.QuerySqlAsync<T>(query, parameters, database, onWarning, cancellationToken);
    }

    /// <inheritdoc cref="ITsdb.ReadRecordsAsync"/>
    public static IAsyncEnumerable<T> ReadRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        this ITsdb db, TsdbFilter? filter = null, Action<string>? onWarning = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(db);
        return db.ReadRecordsAsync<T>(filter, onWarning, cancellationToken);
    }

    /// <inheritdoc cref="ITsdb.ReadLatestRecordAsync"/>
    public static Task<T?> ReadLatestRecordAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        this ITsdb db, TsdbFilter? filter = null, Action<string>? onWarning = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(db);
        return db.ReadLatestRecordAsync<T>(filter, onWarning, cancellationToken);
    }

    /// <inheritdoc cref="ITsdb.DeleteRecordsAsync"/>
    public static Task DeleteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        this ITsdb db, TsdbFilter filter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(db);
        return db.DeleteRecordsAsync<T>(filter, cancellationToken);
    }
}
