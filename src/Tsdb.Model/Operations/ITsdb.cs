using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Operations;

namespace Tsdb;

/// <summary>A time series database, in this process (<c>TimeSeriesDatabase</c>) or on a server (<c>TsdbClient</c>). Thread-safe.</summary>
/// <remarks>
/// A query sees the earlier writes of the same instance. An invalid argument throws <see cref="ArgumentException"/>; an invalid query, a rejected write or an
/// unavailable database throws a <see cref="TsdbException"/>. A selector is written as in PromQL: <c>temperature{room="kitchen"}</c>.
/// The default database is <c>tsdb</c>, unless a client's options name another.
/// </remarks>
public interface ITsdb : IAsyncDisposable
{
    /// <summary>Writes a sample at the current time. It is durable after <see cref="SyncAsync"/>.</summary>
    /// <remarks><see cref="TsdbExtensions"/> has overloads that take a metric name and labels. A mock receives their calls here.</remarks>
    /// <param name="labels">The labels of the series, including the metric name.</param>
    /// <param name="value">Any double; stored bit for bit.</param>
    /// <exception cref="TsdbException">The sample was not accepted. A client reports the rejections of its server in <see cref="SyncAsync"/>.</exception>
    void Write(LabelSet labels, double value);

    /// <summary>Writes a sample at the given time, replacing one that the series has at that time; see the overload without a time.</summary>
    /// <exception cref="OverflowException">The time does not fit in 64-bit nanoseconds.</exception>
    void Write(LabelSet labels, DateTimeOffset timestamp, double value);

    /// <summary>Writes a record as one row of a measurement. It is durable after <see cref="SyncAsync"/>.</summary>
    /// <typeparam name="T">
    /// A class or struct. Its public properties are fields, except for those with <see cref="TsdbTagAttribute"/> or <see cref="TsdbIgnoreAttribute"/>, and
    /// one <see cref="DateTimeOffset"/> or <see cref="DateTime"/>, which is the time. Names are converted to snake case.
    /// </typeparam>
    /// <param name="record">The record. Null values are omitted. Without a time, it gets the current one.</param>
    /// <param name="database">The database; null for the default one.</param>
    /// <exception cref="ArgumentException">The type cannot be mapped, or a value cannot be stored; the message names the property.</exception>
    /// <exception cref="TsdbRecordException">The record would overwrite a different one; see <see cref="TsdbDuplicatesAttribute"/>.</exception>
    /// <exception cref="TsdbException">The record was not accepted. A client reports the rejections of its server in <see cref="SyncAsync"/>.</exception>
    /// <exception cref="NotSupportedException">The implementation has no records.</exception>
    void WriteRecord<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(T record, string? database = null);

    /// <summary>Writes records in batches, and completes when they are durable. The sequence is read only as fast as they are stored.</summary>
    /// <typeparam name="T">As for <see cref="WriteRecord"/>, or a dictionary or JSON object, whose measurement and tags are options.</typeparam>
    /// <param name="records">The records. The sequence may be endless: whenever it waits, the records so far are written.</param>
    /// <param name="options">The database, the measurement, and what happens to records with equal tags and times.</param>
    /// <param name="cancellationToken">Cancels the call. Some records may have been written.</param>
    /// <exception cref="ArgumentException">A record cannot be stored. Those before it have been written.</exception>
    /// <exception cref="TsdbRecordException">A record would overwrite an earlier one. Those before it have been written.</exception>
    /// <exception cref="TsdbException">Records were rejected, or cannot be stored now. No later batch has been written.</exception>
    /// <exception cref="NotSupportedException">The implementation has no batches.</exception>
    [OverloadResolutionPriority(1)] // for a source that is both kinds of sequence
    Task WriteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        IAsyncEnumerable<T> records, TsdbWriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Writes records in batches, and completes when they are durable; see the overload for an asynchronous sequence.</summary>
    Task WriteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        IEnumerable<T> records, TsdbWriteOptions? options = null, CancellationToken cancellationToken = default) =>
        WriteRecordsAsync(records.ToAsyncEnumerable(), options, cancellationToken);

    /// <summary>Completes when every earlier write is durable.</summary>
    /// <exception cref="TsdbException">A write was rejected, or cannot be stored now.</exception>
    ValueTask SyncAsync(CancellationToken cancellationToken = default);

    /// <summary>Evaluates PromQL at the current time. A range selector, such as <c>temperature[1h]</c>, returns raw samples.</summary>
    Task<TsdbResult> QueryAsync(string query, CancellationToken cancellationToken = default);

    /// <summary>Evaluates PromQL at the given time. A sample written at that time is visible.</summary>
    Task<TsdbResult> QueryAsync(string query, DateTimeOffset at, CancellationToken cancellationToken = default);

    /// <summary>Evaluates PromQL at each step, of at least 1 ms, from <paramref name="start"/> to <paramref name="end"/> inclusive.</summary>
    Task<TsdbResult> QueryRangeAsync(string query, DateTimeOffset start, DateTimeOffset end, TimeSpan step, CancellationToken cancellationToken = default);

    /// <summary>Evaluates PromQL now, and again at each step, of at most 1 day, for as long as it is enumerated. A slow consumer may miss steps.</summary>
    IAsyncEnumerable<TsdbResult> WatchAsync(string query, TimeSpan step, CancellationToken cancellationToken = default);

    /// <summary>Executes InfluxQL statements in order. They may also change and delete data.</summary>
    /// <param name="query">One or more statements, separated by semicolons.</param>
    /// <param name="parameters">The values of placeholders such as <c>$room</c>: field values, times, durations, a <c>Regex</c> or lists.</param>
    /// <param name="database">The database of the statements that name none; null for the default one, which holds what <c>Write</c> writes.</param>
    /// <param name="cancellationToken">Cancels the statements.</param>
    /// <exception cref="TsdbException">A statement failed. Those before it have been executed.</exception>
    Task<TsdbTableResult> QueryInfluxQLAsync(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, CancellationToken cancellationToken = default);

    /// <summary>Executes InfluxQL with parameters such as <c>new { room }</c>; see the overload for a dictionary.</summary>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    Task<TsdbTableResult> QueryInfluxQLAsync(string query, object parameters, string? database = null, CancellationToken cancellationToken = default) =>
        QueryInfluxQLAsync(query, TsdbParameters.FromObject(parameters), database, cancellationToken);

    /// <summary>Executes InfluxQL when it is enumerated, and returns a record for each row. Raw rows are streamed in bounded memory.</summary>
    /// <typeparam name="T">As for <see cref="WriteRecord"/>. Each property that is not nullable needs a column or a tag of <c>GROUP BY</c>.</typeparam>
    /// <param name="query">One or more statements, separated by semicolons.</param>
    /// <param name="parameters">As for <c>QueryInfluxQLAsync</c>.</param>
    /// <param name="database">The database of the statements that name none; null for the default one.</param>
    /// <param name="onWarning">
    /// Receives notices that data is missing or may be stale, and hints why there are no rows. If it is null, the former throw and the latter are logged.
    /// </param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="TsdbRecordException">A row does not fit the type, or there is a warning.</exception>
    /// <exception cref="TsdbException">A statement or the connection failed, possibly after some records.</exception>
    /// <exception cref="NotSupportedException">The implementation has no records.</exception>
    IAsyncEnumerable<T> QueryRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default);

    /// <summary>Returns the records of InfluxQL with parameters such as <c>new { room }</c>; see the overload for a dictionary.</summary>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    IAsyncEnumerable<T> QueryRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, object parameters, string? database = null, Action<string>? onWarning = null, CancellationToken cancellationToken = default) =>
        QueryRecordsAsync<T>(query, TsdbParameters.FromObject(parameters), database, onWarning, cancellationToken);

    /// <summary>Executes an SQL query, and returns its rows as one table.</summary>
    /// <param name="query">The query, in the dialect of InfluxDB 3.</param>
    /// <param name="parameters">The values of placeholders such as <c>$room</c>: field values, null, times, durations, a <c>Regex</c> or lists.</param>
    /// <param name="database">The database; null for the default one.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <exception cref="TsdbSqlException">The query is invalid, fails, or exceeds a limit.</exception>
    /// <exception cref="UnavailableException">The database is unavailable, or its response is incomplete.</exception>
    /// <exception cref="NotSupportedException">The implementation has no SQL.</exception>
    Task<TsdbTableResult> QuerySqlAsync(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, CancellationToken cancellationToken = default);

    /// <summary>Executes SQL with parameters such as <c>new { room }</c>; see the overload for a dictionary.</summary>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    Task<TsdbTableResult> QuerySqlAsync(string query, object parameters, string? database = null, CancellationToken cancellationToken = default) =>
        QuerySqlAsync(query, TsdbParameters.FromObject(parameters), database, cancellationToken);

    /// <summary>Executes an SQL query when it is enumerated, and streams its rows. The errors of the overload for a table may follow some rows.</summary>
    /// <typeparam name="T">A record as for <see cref="WriteRecord"/>, but with any number of times, or the type of the only column.</typeparam>
    /// <param name="query">The query, in the dialect of InfluxDB 3.</param>
    /// <param name="parameters">As for the overload for a table.</param>
    /// <param name="database">The database; null for the default one.</param>
    /// <param name="onWarning">Receives notices that data is missing or may be stale. If it is null, they throw.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="TsdbRecordException">A row does not fit the type, or there is a warning.</exception>
    IAsyncEnumerable<T> QuerySqlAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default);

    /// <summary>Streams the rows of SQL with parameters such as <c>new { room }</c>; see the overload for a dictionary.</summary>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    IAsyncEnumerable<T> QuerySqlAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, object parameters, string? database = null, Action<string>? onWarning = null, CancellationToken cancellationToken = default) =>
        QuerySqlAsync<T>(query, TsdbParameters.FromObject(parameters), database, onWarning, cancellationToken);

    /// <summary>Creates a closed, read-only ADO.NET connection for SQL, as Dapper and <c>DataTable</c> need it. It is cheap, and not thread-safe.</summary>
    /// <remarks>A failed query throws a <see cref="DbException"/> around the <see cref="TsdbException"/>. Disposal leaves this instance open.</remarks>
    /// <param name="database">The database; null for the default one.</param>
    /// <param name="onWarning">Receives notices that data is missing or may be stale, on any thread. If it is null, they throw.</param>
    DbConnection CreateConnection(string? database = null, Action<string>? onWarning = null);

    /// <summary>Streams the records that match a filter, or all, oldest first. Warnings and errors are those of <c>QueryRecordsAsync</c>.</summary>
    /// <remarks>A database to which nothing was written has no records. <c>Dictionary&lt;string, object?&gt;</c> reads all columns.</remarks>
    /// <exception cref="ArgumentException">The filter names a tag that the type lacks.</exception>
    IAsyncEnumerable<T> ReadRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TsdbFilter? filter = null, Action<string>? onWarning = null, CancellationToken cancellationToken = default) =>
        new FilteredRecords<T>(this, filter, isLatest: false, onWarning, cancellationToken).ReadAsync(cancellationToken);

    /// <summary>Returns the newest record of <see cref="ReadRecordsAsync"/>. If there is none, it returns null, or the default value of a struct.</summary>
    Task<T?> ReadLatestRecordAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TsdbFilter? filter = null, Action<string>? onWarning = null, CancellationToken cancellationToken = default) =>
        new FilteredRecords<T>(this, filter, isLatest: true, onWarning, cancellationToken).LastAsync(cancellationToken);

    /// <summary>Durably deletes the rows that <see cref="ReadRecordsAsync"/> returns for a filter. Other retention policies and later writes stay.</summary>
    /// <exception cref="ArgumentException">The filter names a tag that the type lacks, or would match all dictionaries because none has its tag.</exception>
    async Task DeleteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(TsdbFilter filter, CancellationToken cancellationToken = default)
    {
        var selection = new RecordSelection(typeof(T), filter);
        await SyncAsync(cancellationToken).ConfigureAwait(false); // a buffered record would survive the deletion
        try
        {
            await selection.CheckTagsAsync(this, filter.Database, cancellationToken).ConfigureAwait(false);
            await QueryInfluxQLAsync(selection.Delete, selection.Parameters, filter.Database, cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException error) when (error.ErrorCode == TsdbErrorCode.DatabaseNotFound)
        {
            // A database that does not exist yet has no records, as a read finds too.
        }
    }

    /// <summary>Lists the label names of the series that match a selector, or of all series, in order.</summary>
    Task<TsdbStringCollection> LabelNamesAsync(string? selector = null, CancellationToken cancellationToken = default);

    /// <summary>Lists the values of a label in the series that match a selector, or in all series, in order. <c>__name__</c> lists the metrics.</summary>
    Task<TsdbStringCollection> LabelValuesAsync(string name, string? selector = null, CancellationToken cancellationToken = default);

    /// <summary>Durably deletes the samples of the series that match a selector. Later writes are unaffected.</summary>
    /// <remarks>A selector names metrics, not measurements: for records, use <see cref="DeleteRecordsAsync"/>.</remarks>
    /// <param name="selector">The selector. Unlike in a query, it may match every series, as <c>{room=~".*"}</c> does.</param>
    /// <param name="start">The inclusive start; null for none.</param>
    /// <param name="end">The inclusive end; null for none.</param>
    /// <param name="cancellationToken">Cancels the call. A server may have deleted the samples already.</param>
    Task DeleteAsync(string selector, DateTimeOffset? start = null, DateTimeOffset? end = null, CancellationToken cancellationToken = default);
}
