using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Operations;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage;

namespace Tsdb.Embedded;

/// <summary>
/// An in-process time series database with the server's engine, file formats and query language, but no networking. Open it with <see cref="OpenAsync"/> and
/// dispose it when done. Thread-safe, but no call may be in flight when it is disposed.
/// </summary>
/// <remarks>
/// Databases in one process share no state. Only one database can write to a data directory at a time. An acknowledged write is visible to the next query, and
/// an awaited write acknowledged under <see cref="Durability.Always"/> survives power loss.
/// </remarks>
public sealed class TimeSeriesDatabase : ITsdb, ILabelSpanWriter, IPlainSelector, IDisposable
{
    /// <summary>The name of the database's meter and activity source; the storage engine's own meter is "Tsdb.Storage".</summary>
    public const string TelemetryName = "Tsdb";

    private readonly TimeSeriesDatabaseOptions _options;
    private readonly DatabaseState _state;
    private readonly OpenDatabase? _tenant; // null unless this is a tenant-scoped handle

    /// <summary>Creates an unopened database, for hosts that query during <see cref="StartAsync"/>. Otherwise use <see cref="OpenAsync"/>.</summary>
    /// <param name="options">The settings, including the data directory.</param>
    internal TimeSeriesDatabase(TimeSeriesDatabaseOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options with { };
        _state = new DatabaseState(_options);
    }

    internal TimeSeriesDatabase(TimeSeriesDatabase root, OpenDatabase tenant) => (_options, _state, _tenant) = (root._options, root._state, tenant);

    /// <summary>The tenant that this handle reads and writes, with its limits and usage.</summary>
    public TenantStore Tenant => Open.Tenant;

    /// <summary>True between opening and disposing.</summary>
    internal bool IsOpen => _state.IsOpen;

    /// <summary>
    /// The failure that blocks writes until an operator intervenes: the data directory was deleted, moved or replaced, or its disk failed. Null otherwise,
    /// including while the disk is full. After disposal, the failure that prevented the last writes from being persisted.
    /// </summary>
    public UnavailableException? Outage => _state.Outage;

    /// <summary>Recovery progress and the samples in blocks, available while <see cref="StartAsync"/> is running.</summary>
    internal RecoveryView Opening => _state.View;

    /// <summary>Current storage statistics. Cheap enough to poll every second.</summary>
    internal StorageStatistics Statistics => Root.Storage.Statistics;

    /// <summary>The appender for decoded samples, for custom wire formats. Its series handles are valid only in this database.</summary>
    internal IAppender Appender => Open.Data.Appender;

    /// <summary>Metric metadata: the type, help text and unit of each metric family.</summary>
    internal IMetadataStore Metadata => Open.Data.Metadata;

    /// <summary>The most recent exemplars: observations with identifying labels, such as a trace ID.</summary>
    internal IExemplarStore Exemplars => Open.Data.Exemplars;

    /// <summary>The InfluxDB database names used by clients. Only the host that handles their requests adds names.</summary>
    internal Storage.Databases.DatabaseNames Databases => Open.Data.Databases;

    /// <summary>The series source, for callers that read columns directly. During recovery, this is the source of <see cref="Opening"/>.</summary>
    internal ISeriesSource SeriesSource => _state.Opening?.View.Series ?? (_tenant is null ? Open.Storage.Series : Open.Data.Series);

    /// <summary>Like <see cref="SeriesSource"/>, for samples that a client asks for: their metrics count as read.</summary>
    internal ISeriesSource RecordedSource => RecordingSource.Of(SeriesSource, _tenant?.Tenant.Id ?? TenantId.Default, _options);

    /// <summary>The storage engine, exposed for replication.</summary>
    internal StorageEngine Storage => Open.Storage;

    internal TimeSeriesDatabaseOptions Options => _options;

    internal DatabaseState State => _state;

    internal OpenDatabase Open => _state.Open is var root && _tenant is null ? root : _tenant!; // throws once the database is closed

    internal OpenDatabase Root => _tenant is null ? Open : throw new InvalidOperationException("Not available on a tenant view: use the root database.");

    /// <summary>Opens a data directory, creating it if necessary, and replays its WAL.</summary>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="options">The settings, or null for the defaults. <paramref name="dataDirectory"/> overrides their data directory.</param>
    /// <param name="cancellationToken">Cancels opening. No samples are lost; completed recovery steps, such as truncating a torn WAL, remain.</param>
    /// <exception cref="ArgumentException">A setting is invalid; the message names it.</exception>
    /// <exception cref="DataFolderException">Another process has the directory open, or its format version is newer.</exception>
    /// <exception cref="CorruptionException">The data directory is corrupt.</exception>
    public static async Task<TimeSeriesDatabase> OpenAsync(
        string dataDirectory, TimeSeriesDatabaseOptions? options = null, CancellationToken cancellationToken = default)
    {
        var database = new TimeSeriesDatabase((options ?? new TimeSeriesDatabaseOptions()) with { DataDirectory = dataDirectory });
        await database.StartAsync(cancellationToken).ConfigureAwait(false);
        return database;
    }

    /// <summary>Opens an empty database for a test, in a new temporary directory that disposal deletes. Without options, it has one shard.</summary>
    public static Task<TimeSeriesDatabase> OpenTemporaryAsync(TimeSeriesDatabaseOptions? options = null, CancellationToken cancellationToken = default) =>
        TemporaryDatabase.OpenAsync(options, cancellationToken);

    /// <summary>Returns a handle that writes, reads and deletes only the series of one tenant. Disposing it has no effect.</summary>
    /// <remarks>Database-wide operations, such as snapshots, throw <see cref="InvalidOperationException"/> on this handle.</remarks>
    public TimeSeriesDatabase ForTenant(TenantId tenant) => new(this, Root.For(tenant));

    /// <inheritdoc cref="StorageEngine.DeleteTenantAsync"/>
    public Task DeleteTenantAsync(TenantId tenant, CancellationToken cancellationToken = default) => Root.Storage.DeleteTenantAsync(tenant, cancellationToken);

    /// <summary>Writes a sample: visible on return, passed to the OS within the sync interval, and durable after <see cref="SyncAsync"/>.</summary>
    /// <param name="labels">The series.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch, from <see cref="Timestamps.EarliestNs"/> to <see cref="Timestamps.LatestNs"/>.</param>
    /// <param name="value">Any double; stored bit for bit.</param>
    /// <exception cref="LimitExceededException">The series exceeds a label limit, or the sample is older than the retention period.</exception>
    /// <exception cref="ArgumentException">The series has no labels, or the timestamp is outside the queryable range.</exception>
    /// <exception cref="UnavailableException">The database cannot currently accept writes.</exception>
    public void Write(LabelSet labels, long timestampNs, double value) => Open.Samples.Write(labels, new Sample(timestampNs, value));

    /// <summary>Writes one sample; see the other overload.</summary>
    /// <exception cref="OverflowException">The time does not fit in 64-bit nanoseconds.</exception>
    public void Write(LabelSet labels, DateTimeOffset timestamp, double value) => Write(labels, Timestamps.FromDateTimeOffset(timestamp), value);

    /// <inheritdoc/>
    public void Write(LabelSet labels, double value) => Write(labels, _state.Clock.NextNs(), value);

    /// <inheritdoc/>
    public void Write(string metric, double value, params ReadOnlySpan<(string Name, string Value)> labels) =>
        Write(ApiArguments.Series(metric, labels), _state.Clock.NextNs(), value);

    /// <inheritdoc/>
    public void Write(string metric, DateTimeOffset timestamp, double value, params ReadOnlySpan<(string Name, string Value)> labels) =>
        Write(ApiArguments.Series(metric, labels), timestamp, value);

    /// <inheritdoc/>
    public void WriteRecord<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(T record, string? database = null) =>
        RecordApi.Write(Open, _state, record, database);

    /// <inheritdoc/>
    [OverloadResolutionPriority(1)]
    public Task WriteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        IAsyncEnumerable<T> records, TsdbWriteOptions? options = null, CancellationToken cancellationToken = default) =>
        RecordBatches.WriteAsync(this, records, options ?? new TsdbWriteOptions(), cancellationToken);

    /// <inheritdoc/>
    public Task WriteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        IEnumerable<T> records, TsdbWriteOptions? options = null, CancellationToken cancellationToken = default) =>
        WriteRecordsAsync(records.ToAsyncEnumerable(), options, cancellationToken);

    /// <summary>Writes one native histogram, with the same guarantees and exceptions as <see cref="Write(LabelSet, long, double)"/>.</summary>
    /// <param name="labels">The series. It may also contain floats; at equal timestamps the histogram takes precedence.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch, from <see cref="Timestamps.EarliestNs"/> to <see cref="Timestamps.LatestNs"/>.</param>
    /// <param name="histogram">The histogram, kept bit for bit.</param>
    /// <exception cref="ArgumentException">The histogram's spans overlap or do not match its bucket counts, or its schema or bounds are invalid.</exception>
    public void Write(LabelSet labels, long timestampNs, NativeHistogram histogram) => Open.Samples.Write(labels, timestampNs, histogram);

    /// <summary>Writes one native histogram; see the other overload.</summary>
    /// <exception cref="OverflowException">The time does not fit in 64-bit nanoseconds.</exception>
    public void Write(LabelSet labels, DateTimeOffset timestamp, NativeHistogram histogram) =>
        Write(labels, Timestamps.FromDateTimeOffset(timestamp), histogram);

    /// <summary>Writes a batch, with the same guarantees as <see cref="Write(LabelSet, long, double)"/>.</summary>
    /// <exception cref="LimitExceededException">A series exceeds a label limit, or a sample is older than the retention; nothing was written.</exception>
    /// <exception cref="ArgumentException">A series has no labels, or a timestamp is outside the queryable range; nothing was written.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public void Write(SampleBatch batch) => Open.Samples.Write(batch ?? throw new ArgumentNullException(nameof(batch)));

    /// <summary>Writes a batch and waits for the requested durability. Throws the same exceptions as <see cref="Write(SampleBatch)"/>.</summary>
    /// <param name="batch">The samples. The batch is not modified; clear it before reuse.</param>
    /// <param name="durability">The durability to wait for; null for the configured default.</param>
    /// <param name="cancellationToken">Cancels the wait; appended samples are kept.</param>
    public ValueTask WriteAsync(SampleBatch batch, Durability? durability = null, CancellationToken cancellationToken = default) =>
        Open.Samples.WriteAsync(batch ?? throw new ArgumentNullException(nameof(batch)), durability ?? _options.Durability, cancellationToken);

    /// <summary>
    /// Writes the valid lines of line protocol text. They are visible on return, and handed to the operating system within the sync interval. Call
    /// <see cref="SyncAsync"/> to make them durable. Only a call with a new field waits for the disk, to record its type.
    /// </summary>
    /// <param name="text">Whole lines, UTF-8; lines without a timestamp get the time of the call.</param>
    /// <param name="precision">The unit of the timestamps.</param>
    /// <exception cref="RejectedLinesException">Lines were rejected; see <see cref="TimeSeriesDatabaseOptions.ThrowOnRejectedLines"/>.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public WriteReport WriteLineProtocol(ReadOnlySpan<byte> text, LineProtocolPrecision precision = LineProtocolPrecision.Nanoseconds) =>
        Open.Rejections.Deliver(Open.WriteLines(text, precision));

    /// <summary>Reads line protocol to the end of a stream, writes the valid lines, and waits for the configured durability.</summary>
    /// <param name="stream">The text, UTF-8; not disposed.</param>
    /// <param name="precision">The unit of the timestamps.</param>
    /// <param name="cancellationToken">Cancels reading or waiting; appended samples are kept.</param>
    /// <exception cref="RejectedLinesException">Lines were rejected; see <see cref="TimeSeriesDatabaseOptions.ThrowOnRejectedLines"/>.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public async ValueTask<WriteReport> WriteLineProtocolAsync(
        Stream stream, LineProtocolPrecision precision = LineProtocolPrecision.Nanoseconds, CancellationToken cancellationToken = default) =>
        Open.Rejections.Deliver(await Open.WriteLinesAsync(stream, precision, cancellationToken).ConfigureAwait(false));

    /// <summary>Reads line protocol to the end of a pipe, with explicit request settings; see the other overload.</summary>
    /// <param name="body">The text; read to its end, not completed.</param>
    /// <param name="request">Precision, durability, limits.</param>
    /// <param name="cancellationToken">Cancels reading or waiting; appended samples are kept.</param>
    /// <exception cref="RequestTooLargeException">The body is larger than the request allows. Lines before the limit may have been written.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public ValueTask<WriteReport> WriteLineProtocolAsync(PipeReader body, LineProtocolRequest request, CancellationToken cancellationToken = default) =>
        Open.Rejections.DeliverAsync(Open.WriteLinesAsync(body, request, cancellationToken));

    /// <summary>Writes the valid series of a Prometheus remote-write message and waits for the requested durability.</summary>
    /// <param name="message">The message, decompressed; borrowed until this completes.</param>
    /// <param name="request">Version and durability.</param>
    /// <param name="cancellationToken">Cancels the wait; appended samples are kept.</param>
    /// <returns>A report of the written and rejected series.</returns>
    /// <exception cref="MalformedMessageException">It is invalid for that version. Nothing was written unless the exception states otherwise.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    internal ValueTask<RemoteWriteReport> WriteRemoteWriteAsync(
        ReadOnlyMemory<byte> message, RemoteWriteRequest request, CancellationToken cancellationToken = default) =>
        Open.RemoteWrite.WriteAsync(message, request, cancellationToken);

    /// <summary>Writes the valid data points of an OTLP metrics request and waits for the requested durability.</summary>
    /// <param name="message">An <c>ExportMetricsServiceRequest</c> in protobuf, decompressed; borrowed until this completes.</param>
    /// <param name="durability">The durability to wait for; null for the configured default.</param>
    /// <param name="cancellationToken">Cancels the wait; appended samples are kept.</param>
    /// <returns>A report of the written and rejected data points.</returns>
    /// <exception cref="MalformedMessageException">The message is malformed. Nothing was written unless the exception states otherwise.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    internal ValueTask<OtlpReport> WriteOtlpAsync(
        ReadOnlyMemory<byte> message, Durability? durability = null, CancellationToken cancellationToken = default) =>
        Open.Otlp.WriteAsync(message, durability ?? _options.Durability, cancellationToken);

    /// <summary>Imports text in another database's format: reads it to the end, writes the valid lines, and waits for the requested durability.</summary>
    /// <param name="body">The text, decompressed; read to its end, not completed.</param>
    /// <param name="request">Format, durability, limits.</param>
    /// <param name="cancellationToken">Cancels reading or waiting; appended samples are kept.</param>
    /// <exception cref="RejectedLinesException">Lines were rejected; see <see cref="TimeSeriesDatabaseOptions.ThrowOnRejectedLines"/>.</exception>
    /// <exception cref="RequestTooLargeException">The body is larger than the request allows. Lines before the limit may have been written.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public ValueTask<WriteReport> ImportAsync(PipeReader body, ImportRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        request = request.TimestampMs == 0 ? request with { TimestampMs = _options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds() } : request;
        return Open.Rejections.DeliverAsync(Open.Import.WriteAsync(body, request, cancellationToken));
    }

    /// <summary>Completes when every earlier write is on disk.</summary>
    /// <remarks>On a pool thread, a lone call that cannot be canceled may sync before it returns. To limit the wait, pass a token.</remarks>
    /// <exception cref="UnavailableException">The WAL could not be written or synced.</exception>
    public ValueTask SyncAsync(CancellationToken cancellationToken = default) => Open.Storage.SyncAsWriterAsync(cancellationToken);

    /// <summary>Deletes the existing samples in a time range from the series that match any selector. The deletion is durable on completion.</summary>
    /// <remarks>Later writes are unaffected, even at the same timestamps. Compaction reclaims the disk space.</remarks>
    /// <param name="selectors">The selectors, each a list of matchers that must all match. An empty selector selects every series.</param>
    /// <param name="range">The time range, such as <see cref="TimeRange.All"/> or a result of <see cref="TimeRange.Between"/>.</param>
    /// <param name="cancellationToken">Cancels the call before anything is deleted.</param>
    /// <exception cref="UnavailableException">The deletion could not be persisted: the samples are hidden, but would reappear after a restart.</exception>
    internal Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken = default) =>
        Open.DeleteAsync(selectors, range, cancellationToken);

    /// <inheritdoc/>
    public Task DeleteAsync(string selector, DateTimeOffset? start = null, DateTimeOffset? end = null, CancellationToken cancellationToken = default) =>
        CommonApi.DeleteAsync(this, selector, start, end, cancellationToken);

    /// <summary>Immediately reclaims the disk space of deleted samples in blocks.</summary>
    /// <exception cref="UnavailableException">A block could not be written; no data is lost, and it will be retried.</exception>
    public Task ReclaimAsync(CancellationToken cancellationToken = default) => Root.Storage.ReclaimAsync(cancellationToken);

    /// <summary>Flushes in-memory data to blocks, then compacts the blocks until no compaction is pending.</summary>
    /// <exception cref="UnavailableException">A flush or compaction failed; no data is lost, and it will be retried.</exception>
    public Task CompactAsync(CancellationToken cancellationToken = default) => Root.Storage.CompactAsync(cancellationToken);

    /// <summary>Creates an online snapshot: a data directory containing every earlier write, under <c>snapshots</c> in the data directory.</summary>
    /// <remarks>It shares files with the database, so it needs little time and space, but retains them after the database compacts or deletes them.</remarks>
    /// <param name="withMemory">False to omit the most recent samples, which are not yet in a block.</param>
    /// <param name="cancellationToken">Cancels the snapshot and removes its files.</param>
    /// <returns>The snapshot directory, which the caller can open or back up, and must delete when done.</returns>
    /// <exception cref="UnavailableException">The disk is full or an I/O error occurred; no files are left behind.</exception>
    public Task<string> SnapshotAsync(bool withMemory = true, CancellationToken cancellationToken = default) =>
        Root.Storage.SnapshotAsync(withMemory, cancellationToken);

    /// <summary>Computes cardinality statistics of the in-memory series on this thread, in time linear in the number of distinct label values.</summary>
    /// <param name="limit">The maximum number of entries per list; at least 1.</param>
    /// <param name="cancellationToken">Cancels the computation.</param>
    internal SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken = default) =>
        Open.Data.ReadCardinality(limit, cancellationToken);

    /// <summary>Evaluates a PromQL instant query on the thread pool.</summary>
    /// <param name="query">The expression.</param>
    /// <param name="at">The time. It is not rounded: a sample written at this time is visible, a later one is not.</param>
    /// <param name="parameters">Lookback and limits of this query; null for the options' values.</param>
    /// <param name="cancellationToken">Cancels the evaluation.</param>
    /// <exception cref="Query.Syntax.QuerySyntaxException">The expression is invalid; the message gives the position.</exception>
    /// <exception cref="Query.Errors.QueryExecutionException">The expression cannot be evaluated over this data.</exception>
    /// <exception cref="LimitExceededException">The query exceeds a limit.</exception>
    public Task<QueryResult> QueryAsync(
        string query, DateTimeOffset at, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        Task.Run(() => Query(query, at, parameters, cancellationToken), cancellationToken);

    /// <summary>Evaluates a PromQL range query on the thread pool. Throws the same exceptions as <see cref="QueryAsync"/>.</summary>
    /// <param name="query">The expression.</param>
    /// <param name="start">The first step; not rounded.</param>
    /// <param name="end">The last step is at or before it.</param>
    /// <param name="step">The interval between steps; at least 1 ms, not rounded.</param>
    /// <param name="parameters">Lookback and limits of this query; null for the options' values.</param>
    /// <param name="cancellationToken">Cancels the evaluation.</param>
    public Task<QueryResult> QueryRangeAsync(
        string query, DateTimeOffset start, DateTimeOffset end, TimeSpan step, QueryParameters? parameters = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(step, TimeSpan.FromMilliseconds(1));
        return Task.Run(() => QueryRange(query, start, end, step, parameters, cancellationToken), cancellationToken);
    }

    /// <summary>Like <see cref="QueryAsync"/>, on this thread.</summary>
    public QueryResult Query(string query, DateTimeOffset at, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        _state.Evaluate(_tenant, "query", query, parameters, (engine, inTenant) => engine.Instant(query, at, inTenant, cancellationToken));

    /// <summary>Like <see cref="QueryAsync"/>, on this thread, at a Unix time in <b>milliseconds</b>; <c>Write</c> takes nanoseconds.</summary>
    internal QueryResult Query(string query, long timestampMs, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        _state.Evaluate(_tenant, "query", query, parameters, (engine, inTenant) => engine.Instant(query, timestampMs, inTenant, cancellationToken));

    /// <summary>Returns the checked syntax tree of a query in PromQL.</summary>
    internal Tsdb.Query.Syntax.Tree.Expression Parse(string query, CancellationToken cancellationToken) =>
        (_state.Opening?.Queries ?? Open.Queries).Parse(query, _tenant?.Tenant.Id ?? TenantId.Default, cancellationToken);

    /// <summary>Like <see cref="QueryRangeAsync"/>, on this thread.</summary>
    public QueryResult QueryRange(
        string query, DateTimeOffset start, DateTimeOffset end, TimeSpan step, QueryParameters? parameters = null,
        CancellationToken cancellationToken = default) =>
        _state.Evaluate(_tenant, "query_range", query, parameters, (engine, inTenant) => engine.Range(query, start, end, step, inTenant, cancellationToken));

    /// <summary>Like <see cref="QueryRangeAsync"/>, on this thread, with Unix times and step in <b>milliseconds</b>; <c>Write</c> takes nanoseconds.</summary>
    internal QueryResult QueryRange(
        string query, long startMs, long endMs, long stepMs, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        _state.Evaluate(
            _tenant, "query_range", query, parameters, (engine, inTenant) => engine.Range(query, startMs, endMs, stepMs, inTenant, cancellationToken));

    /// <summary>
    /// Reads the raw float and histogram samples of every matching series. Each series includes a prefix, in write order, of the samples written to it
    /// concurrently; different series may be read at different points in time.
    /// </summary>
    /// <param name="matchers">Matchers that must all match; an empty list selects every series.</param>
    /// <param name="start">The start time, inclusive.</param>
    /// <param name="end">The end time, inclusive.</param>
    /// <param name="cancellationToken">Cancels reading.</param>
    /// <returns>The series with samples in the range, unordered. Finish or dispose the enumeration, which throws if it needs corrupt data.</returns>
    public SelectedSeries SelectAsync(
        IReadOnlyList<LabelMatcher> matchers, DateTimeOffset start, DateTimeOffset end, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(matchers);
        return new SelectedSeries(Open.Reader, new SeriesSelection(matchers, TimeRange.Between(start, end)), Options.Query, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<T> QueryRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default) => RecordApi.QueryAsync<T>(this, query, parameters, database, onWarning, cancellationToken);

    /// <inheritdoc/>
    public Task<TsdbTableResult> QuerySqlAsync(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, CancellationToken cancellationToken = default) =>
        SqlApi.QueryAsync(this, query, parameters, database, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<T> QuerySqlAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default) => SqlApi.QueryAsync<T>(this, query, parameters, database, onWarning, cancellationToken);

    /// <inheritdoc/>
    public DbConnection CreateConnection(string? database = null, Action<string>? onWarning = null) => SqlApi.CreateConnection(this, database, onWarning);

    /// <inheritdoc/>
    public Task<TsdbStringCollection> LabelNamesAsync(string? selector = null, CancellationToken cancellationToken = default) =>
        CommonApi.ListAsync(this, name: null, selector, cancellationToken);

    /// <inheritdoc/>
    public Task<TsdbStringCollection> LabelValuesAsync(string name, string? selector = null, CancellationToken cancellationToken = default) =>
        CommonApi.ListAsync(this, ApiArguments.LabelName(name), selector, cancellationToken);

    Task<TsdbResult> ITsdb.QueryAsync(string query, CancellationToken stop) => CommonApi.CopyAsync(QueryAsync(query, _state.Clock.Now, null, stop), this);

    Task<TsdbResult> ITsdb.QueryAsync(string query, DateTimeOffset at, CancellationToken stop) => CommonApi.CopyAsync(QueryAsync(query, at, null, stop), this);

    Task<TsdbResult> ITsdb.QueryRangeAsync(string query, DateTimeOffset start, DateTimeOffset end, TimeSpan step, CancellationToken stop) =>
        CommonApi.CopyAsync(QueryRangeAsync(query, start, end, step, null, stop), this);

    IAsyncEnumerable<TsdbResult> ITsdb.WatchAsync(string query, TimeSpan step, CancellationToken stop) => CommonApi.WatchAsync(this, query, step, stop);

    Task<TsdbTableResult> ITsdb.QueryInfluxQLAsync(string query, IReadOnlyDictionary<string, object>? parameters, string? database, CancellationToken stop) =>
        CommonApi.QueryInfluxQLAsync(this, query, parameters, database, stop);

    IAsyncEnumerable<T> IPlainSelector.SelectAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        PlainSelection selection, FilterParameters filter, string? database, Action<string>? onWarning, CancellationToken stop) =>
        RecordApi.SelectAsync<T>(this, selection, filter, database, onWarning, stop);

    /// <summary>Closes the database: does due maintenance and syncs the WAL, or cancels opening, and releases the data directory. Idempotent.</summary>
    public ValueTask DisposeAsync() => _tenant is null ? _state.DisposeAsync() : ValueTask.CompletedTask;

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Opens the database, unless it is open.</summary>
    /// <remarks>Until it completes, queries are served from <see cref="Opening"/>, and writes throw <see cref="InvalidOperationException"/>.</remarks>
    /// <param name="cancellationToken">Cancels opening. Cancellation and exceptions are as for <see cref="OpenAsync"/>.</param>
    /// <exception cref="ObjectDisposedException">The database was disposed before or during the call.</exception>
    internal Task StartAsync(CancellationToken cancellationToken) => _tenant is null ? _state.StartAsync(cancellationToken) : Task.CompletedTask;
}
