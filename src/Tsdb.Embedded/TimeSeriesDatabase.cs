using System.IO.Pipelines;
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
/// A time series database in this process: the server's engine, files and query language, without sockets. Open it with
/// <see cref="OpenAsync"/>, dispose it when done. Safe for concurrent use; no call may be under way when it is disposed.
/// </summary>
/// <remarks>
/// Two databases in one process share nothing. One folder is open in one database at a time. What a write acknowledged is visible to the next query,
/// and what an awaited write acknowledged under <see cref="Durability.Always"/> survives power loss.
/// </remarks>
public sealed class TimeSeriesDatabase : IAsyncDisposable
{
    /// <summary>The name of the database's meter and activity source; the storage engine's own meter is "Tsdb.Storage".</summary>
    public const string TelemetryName = "Tsdb";

    private readonly TimeSeriesDatabaseOptions _options;
    private readonly DatabaseState _state;
    private readonly OpenDatabase? _tenant; // null for the whole database

    /// <summary>
    /// Creates a database that is not open yet, for hosts that want to answer queries while <see cref="StartAsync"/> is under way; others call
    /// <see cref="OpenAsync"/>.
    /// </summary>
    /// <param name="options">Settings, the folder among them.</param>
    public TimeSeriesDatabase(TimeSeriesDatabaseOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options with { };
        _state = new DatabaseState(_options);
    }

    private TimeSeriesDatabase(TimeSeriesDatabase whole, OpenDatabase tenant) => (_options, _state, _tenant) = (whole._options, whole._state, tenant);

    /// <summary>Whose samples are written and read here, with its limits and what it uses.</summary>
    public TenantStore Tenant => Open.Tenant;

    /// <summary>True between opening and disposing.</summary>
    public bool IsOpen => _state.IsOpen;

    /// <summary>
    /// Why no write is taken until somebody acts: the data folder was deleted, moved or replaced, or its disk failed. Null otherwise, also while a full disk is
    /// waited for. Once the database is disposed: what kept the last writes from the disk.
    /// </summary>
    public UnavailableException? Outage => _state.Outage;

    /// <summary>What can be seen while <see cref="StartAsync"/> is under way: how far it is, and the samples in blocks.</summary>
    public RecoveryView Opening => _state.View;

    /// <summary>What the database holds now. Cheap enough to ask every second.</summary>
    public StorageStatistics Statistics => Whole.Storage.Statistics;

    /// <summary>Where decoded samples are written, for wire formats of one's own. Its handles are of this database only.</summary>
    public IAppender Appender => Tenant.Appender;

    /// <summary>What senders say of their metrics: type, help text and unit of each family.</summary>
    public IMetadataStore Metadata => Tenant.Metadata;

    /// <summary>The latest exemplars: observations with labels that lead to them, such as the id of a trace.</summary>
    public IExemplarStore Exemplars => Tenant.Exemplars;

    /// <summary>The InfluxDB databases that writers named; only who takes their requests adds any.</summary>
    public Storage.Databases.DatabaseNames Databases => Tenant.Databases;

    /// <summary>
    /// Where series are read, for readers that walk over columns themselves. While the database is being opened, that of <see cref="Opening"/>.
    /// </summary>
    public ISeriesSource SeriesSource => _state.Opening?.View.Series ?? (_tenant is null ? Open.Storage.Series : Tenant.Series);

    /// <summary>The engine, for what replicates it.</summary>
    internal StorageEngine Storage => Open.Storage;

    /// <summary>The parser of text formats, for the server's Pushgateway endpoint, which validates a whole body before it writes.</summary>
    internal ImportWriter Importer => Open.Import;

    private OpenDatabase Open => _state.Open is var whole && _tenant is null ? whole : _tenant!; // asking throws once it is closed

    private OpenDatabase Whole => _tenant is null ? Open : throw new InvalidOperationException("This concerns all tenants: ask the database itself.");

    /// <summary>Opens a data folder, creating it if there is none, and replays what its log holds.</summary>
    /// <param name="dataDirectory">The folder.</param>
    /// <param name="options">Settings; null for the defaults. Its folder is replaced by <paramref name="dataDirectory"/>.</param>
    /// <param name="cancellationToken">Gives up opening. No sample is lost; what recovery did so far stays, such as torn ends cut off the log.</param>
    /// <exception cref="ArgumentException">A setting is wrong; the message names it.</exception>
    /// <exception cref="DataFolderException">Another process has the folder open, or it is of a newer version.</exception>
    /// <exception cref="CorruptionException">The folder is damaged.</exception>
    public static async Task<TimeSeriesDatabase> OpenAsync(
        string dataDirectory, TimeSeriesDatabaseOptions? options = null, CancellationToken cancellationToken = default)
    {
        var database = new TimeSeriesDatabase((options ?? new TimeSeriesDatabaseOptions()) with { DataDirectory = dataDirectory });
        await database.StartAsync(cancellationToken).ConfigureAwait(false);
        return database;
    }

    /// <summary>
    /// A handle of this database that writes, reads and deletes the series of one tenant, and sees no others. What concerns all tenants, such as a snapshot,
    /// it refuses with an <see cref="InvalidOperationException"/>; disposing it does nothing.
    /// </summary>
    public TimeSeriesDatabase ForTenant(TenantId tenant) => new(this, new OpenDatabase(Whole, tenant));

    /// <inheritdoc cref="StorageEngine.DeleteTenantAsync"/>
    public Task DeleteTenantAsync(TenantId tenant, CancellationToken cancellationToken = default) => Whole.Storage.DeleteTenantAsync(tenant, cancellationToken);

    /// <summary>
    /// Writes one sample; it is visible on return, and handed to the operating system within the sync interval. Call <see cref="SyncAsync"/> to make it
    /// durable.
    /// </summary>
    /// <param name="labels">The series.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch, from <see cref="Timestamps.EarliestNs"/> to <see cref="Timestamps.LatestNs"/>.</param>
    /// <param name="value">Any double; its bits are kept.</param>
    /// <exception cref="LimitExceededException">The series has too many or too long labels, or the sample is older than retention keeps.</exception>
    /// <exception cref="ArgumentException">The series has no labels, or the timestamp is beyond what queries can reach.</exception>
    /// <exception cref="UnavailableException">The database cannot take writes now.</exception>
    public void Write(LabelSet labels, long timestampNs, double value)
    {
        ArgumentNullException.ThrowIfNull(labels);
        Open.Samples.Write(labels, new Sample(timestampNs, value));
    }

    /// <summary>Writes one sample; see the other overload.</summary>
    /// <exception cref="OverflowException">The time lies outside the range of 64 bits of nanoseconds.</exception>
    public void Write(LabelSet labels, DateTimeOffset timestamp, double value) => Write(labels, Timestamps.FromDateTimeOffset(timestamp), value);

    /// <summary>Writes one native histogram; as <see cref="Write(LabelSet, long, double)"/> otherwise.</summary>
    /// <param name="labels">The series. It may have floats, too, at other times; at the same time the histogram is the one that counts.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch, from <see cref="Timestamps.EarliestNs"/> to <see cref="Timestamps.LatestNs"/>.</param>
    /// <param name="histogram">The histogram, kept bit for bit.</param>
    /// <exception cref="LimitExceededException">The series has too many or too long labels, or the sample is older than retention keeps.</exception>
    /// <exception cref="ArgumentException">
    /// The series has no labels, the histogram's spans overlap or do not fit its counts, its schema or bounds are none, or the timestamp is beyond what
    /// queries can reach.
    /// </exception>
    /// <exception cref="UnavailableException">The database cannot take writes now.</exception>
    public void Write(LabelSet labels, long timestampNs, NativeHistogram histogram)
    {
        ArgumentNullException.ThrowIfNull(labels);
        HistogramArgument.Check(histogram);
        Open.Samples.Write(labels, timestampNs, histogram);
    }

    /// <summary>Writes one native histogram; see the other overload.</summary>
    /// <exception cref="OverflowException">The time lies outside the range of 64 bits of nanoseconds.</exception>
    public void Write(LabelSet labels, DateTimeOffset timestamp, NativeHistogram histogram) =>
        Write(labels, Timestamps.FromDateTimeOffset(timestamp), histogram);

    /// <summary>
    /// Writes a batch; it is visible on return, and handed to the operating system within the sync interval. Call <see cref="SyncAsync"/> to make it
    /// durable.
    /// </summary>
    /// <exception cref="LimitExceededException">
    /// A series has too many or too long labels, or a sample is older than retention keeps; nothing was written.
    /// </exception>
    /// <exception cref="ArgumentException">A series has no labels, or a timestamp is beyond what queries can reach; nothing was written.</exception>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public void Write(SampleBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        Open.Samples.Write(batch);
    }

    /// <summary>Writes a batch and completes when it is as durable as asked.</summary>
    /// <param name="batch">The samples; unchanged, the caller clears it to use it again.</param>
    /// <param name="durability">When the write counts as done; null for the options' value.</param>
    /// <param name="cancellationToken">Stops waiting; what was appended stays.</param>
    /// <exception cref="LimitExceededException">
    /// A series has too many or too long labels, or a sample is older than retention keeps; nothing was written.
    /// </exception>
    /// <exception cref="ArgumentException">A series has no labels, or a timestamp is beyond what queries can reach; nothing was written.</exception>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public ValueTask WriteAsync(SampleBatch batch, Durability? durability = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(batch);
        return Open.Samples.WriteAsync(batch, durability ?? _options.Durability, cancellationToken);
    }

    /// <summary>
    /// Writes the good lines of line protocol text; they are visible on return, and handed to the operating system within the sync interval. Call
    /// <see cref="SyncAsync"/> to make them durable.
    /// </summary>
    /// <param name="text">Whole lines, UTF-8; lines without a timestamp get the time of the call.</param>
    /// <param name="precision">The unit of the timestamps.</param>
    /// <returns>What was written, and which lines were refused and why.</returns>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public WriteReport WriteLineProtocol(ReadOnlySpan<byte> text, LineProtocolPrecision precision = LineProtocolPrecision.Nanoseconds) =>
        Open.LineProtocol.Write(text, _options.Request(precision));

    /// <summary>Reads line protocol from a stream to its end, writes its good lines, and completes when they are as durable as the options say.</summary>
    /// <param name="stream">The text, UTF-8; not disposed.</param>
    /// <param name="precision">The unit of the timestamps.</param>
    /// <param name="cancellationToken">Stops reading or waiting; what was appended stays.</param>
    /// <returns>What was written, and which lines were refused and why.</returns>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public async ValueTask<WriteReport> WriteLineProtocolAsync(
        Stream stream, LineProtocolPrecision precision = LineProtocolPrecision.Nanoseconds, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(stream);
        PipeReader body = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 128 << 10, leaveOpen: true));
        LineProtocolRequest request = _options.Request(precision) with { MaxBodyBytes = long.MaxValue };
        WriteReport report = await Open.LineProtocol.WriteAsync(body, request, cancellationToken).ConfigureAwait(false);
        await body.CompleteAsync().ConfigureAwait(false);
        return report;
    }

    /// <summary>Reads line protocol from a pipe to its end, with everything about the request said; see the other overload.</summary>
    /// <param name="body">The text; read to its end, not completed.</param>
    /// <param name="request">Precision, durability, limits.</param>
    /// <param name="cancellationToken">Stops reading or waiting; what was appended stays.</param>
    /// <exception cref="RequestTooLargeException">The body is larger than the request allows. Lines before the limit may have been written.</exception>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public ValueTask<WriteReport> WriteLineProtocolAsync(PipeReader body, LineProtocolRequest request, CancellationToken cancellationToken = default) =>
        Open.LineProtocol.WriteAsync(body, request, cancellationToken);

    /// <summary>Writes the good series of a Prometheus remote-write message and completes when they are as durable as the request asks.</summary>
    /// <param name="message">The message, decompressed; borrowed until this completes.</param>
    /// <param name="request">Version and durability.</param>
    /// <param name="cancellationToken">Stops waiting; what was appended stays.</param>
    /// <returns>What was written, and which series were refused and why.</returns>
    /// <exception cref="MalformedMessageException">It is no message of that version. Nothing was written, unless it says so.</exception>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public ValueTask<RemoteWriteReport> WriteRemoteWriteAsync(
        ReadOnlyMemory<byte> message, RemoteWriteRequest request, CancellationToken cancellationToken = default) =>
        Open.RemoteWrite.WriteAsync(message, request, cancellationToken);

    /// <summary>Writes the good points of OpenTelemetry's metrics and completes when they are as durable as asked.</summary>
    /// <param name="message">An <c>ExportMetricsServiceRequest</c> in protobuf, decompressed; borrowed until this completes.</param>
    /// <param name="durability">When the write counts as done; null for the options' value.</param>
    /// <param name="cancellationToken">Stops waiting; what was appended stays.</param>
    /// <returns>What was written, and which points were refused and why.</returns>
    /// <exception cref="MalformedMessageException">It is no such message. Nothing was written, unless it says so.</exception>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public ValueTask<OtlpReport> WriteOtlpAsync(
        ReadOnlyMemory<byte> message, Durability? durability = null, CancellationToken cancellationToken = default) =>
        Open.Otlp.WriteAsync(message, durability ?? _options.Durability, cancellationToken);

    /// <summary>
    /// Reads text of another database's format to its end, writes its good lines, and completes when they are as durable as the request asks.
    /// </summary>
    /// <param name="body">The text, decompressed; read to its end, not completed.</param>
    /// <param name="request">Format, durability, limits.</param>
    /// <param name="cancellationToken">Stops reading or waiting; what was appended stays.</param>
    /// <returns>What was written, and which lines were refused and why.</returns>
    /// <exception cref="RequestTooLargeException">The body is larger than the request allows. Lines before the limit may have been written.</exception>
    /// <exception cref="UnavailableException">The database cannot take writes now. Part may be written; writing all again is harmless.</exception>
    public ValueTask<WriteReport> ImportAsync(PipeReader body, ImportRequest request, CancellationToken cancellationToken = default) =>
        Open.Import.WriteAsync(body, request, cancellationToken);

    /// <summary>Completes when every earlier write is on disk.</summary>
    /// <exception cref="UnavailableException">The log could not be written or synced.</exception>
    public ValueTask SyncAsync(CancellationToken cancellationToken = default) => Open.Storage.SyncAsync(cancellationToken);

    /// <summary>
    /// Deletes the samples that the series of any selector have in a range now; they are gone, also after a crash, when this completes. What is written later
    /// counts, also at the same times. Merges of blocks give the room back.
    /// </summary>
    /// <param name="selectors">Each of them matchers that all must match; one without any selects every series.</param>
    /// <param name="range">The time; <see cref="TimeRange.All"/>, or <see cref="TimeRange.Between"/> two times.</param>
    /// <param name="cancellationToken">Gives up before anything is deleted.</param>
    /// <exception cref="UnavailableException">The disk refuses to record it: the samples are hidden, but would be back after a restart.</exception>
    public Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken = default) =>
        Tenant.DeleteAsync(selectors, range, cancellationToken);

    /// <summary>Gives back at once the room that deleted samples take in blocks.</summary>
    /// <exception cref="UnavailableException">A block could not be written; nothing is lost and it will be tried again.</exception>
    public Task ReclaimAsync(CancellationToken cancellationToken = default) => Whole.Storage.ReclaimAsync(cancellationToken);

    /// <summary>Flushes what is in memory to blocks and merges these until there is nothing left to merge; completes when that is done.</summary>
    /// <exception cref="UnavailableException">A flush or a merge failed; nothing is lost and it will be tried again.</exception>
    public Task CompactAsync(CancellationToken cancellationToken = default) => Whole.Storage.CompactAsync(cancellationToken);

    /// <summary>
    /// Makes a snapshot while the database is in use: a data folder with every earlier write, inside this one's folder <c>snapshots</c>. It shares this one's
    /// files, so it takes little time and room; it keeps them, however, when they are merged or deleted here.
    /// </summary>
    /// <param name="withMemory">False leaves out the latest samples, which are in no block yet.</param>
    /// <param name="cancellationToken">Gives up; nothing is left behind.</param>
    /// <returns>The snapshot's folder: to open, to back up, and to delete when it is not needed any more.</returns>
    /// <exception cref="UnavailableException">The disk is full or refuses; nothing is left behind.</exception>
    public Task<string> SnapshotAsync(bool withMemory = true, CancellationToken cancellationToken = default) =>
        Whole.Storage.SnapshotAsync(withMemory, cancellationToken);

    /// <summary>Counts what the series in memory are made of, on this thread. Takes time in proportion to their distinct label values.</summary>
    /// <param name="limit">Entries of each list; at least 1.</param>
    /// <param name="cancellationToken">Ends the counting.</param>
    public SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken = default) =>
        Tenant.ReadCardinality(limit, cancellationToken);

    /// <summary>Evaluates a PromQL expression at one time, on a thread of the pool.</summary>
    /// <param name="query">The expression.</param>
    /// <param name="at">The time. It is not rounded: a sample written at this time is visible, a later one is not.</param>
    /// <param name="parameters">Lookback and limits of this query; null for the options' values.</param>
    /// <param name="cancellationToken">Ends the evaluation.</param>
    /// <exception cref="Query.Syntax.QuerySyntaxException">The expression is wrong; the message says where.</exception>
    /// <exception cref="Query.Errors.QueryExecutionException">The expression cannot be evaluated over this data.</exception>
    /// <exception cref="LimitExceededException">The query needs more than its limits allow.</exception>
    public Task<QueryResult> QueryAsync(
        string query, DateTimeOffset at, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        Task.Run(() => Query(query, at, parameters, cancellationToken), cancellationToken);

    /// <summary>Evaluates a PromQL expression at each step of a range, on a thread of the pool. Throws like <see cref="QueryAsync"/>.</summary>
    /// <param name="query">The expression.</param>
    /// <param name="start">The first step; not rounded.</param>
    /// <param name="end">The last step is at or before it.</param>
    /// <param name="step">Between steps; at least 1 ms, not rounded.</param>
    /// <param name="parameters">Lookback and limits of this query; null for the options' values.</param>
    /// <param name="cancellationToken">Ends the evaluation.</param>
    public Task<QueryResult> QueryRangeAsync(
        string query,
        DateTimeOffset start,
        DateTimeOffset end,
        TimeSpan step,
        QueryParameters? parameters = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(step, TimeSpan.FromMilliseconds(1));
        return Task.Run(() => QueryRange(query, start, end, step, parameters, cancellationToken), cancellationToken);
    }

    /// <summary>Like <see cref="QueryAsync"/>, on this thread.</summary>
    public QueryResult Query(string query, DateTimeOffset at, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        _state.Evaluate("query", query, queries => queries.Instant(query, at, Own(parameters), cancellationToken));

    /// <summary>Like <see cref="QueryAsync"/>, on this thread, at a Unix time in <b>milliseconds</b>; <c>Write</c> takes nanoseconds.</summary>
    public QueryResult Query(string query, long timestampMs, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        _state.Evaluate("query", query, queries => queries.Instant(query, timestampMs, Own(parameters), cancellationToken));

    /// <summary>Like <see cref="QueryRangeAsync"/>, on this thread.</summary>
    public QueryResult QueryRange(
        string query,
        DateTimeOffset start,
        DateTimeOffset end,
        TimeSpan step,
        QueryParameters? parameters = null,
        CancellationToken cancellationToken = default) =>
        _state.Evaluate("query_range", query, queries => queries.Range(query, start, end, step, Own(parameters), cancellationToken));

    /// <summary>Like <see cref="QueryRangeAsync"/>, on this thread, with Unix times and step in <b>milliseconds</b>; <c>Write</c> takes nanoseconds.</summary>
    public QueryResult QueryRange(
        string query, long startMs, long endMs, long stepMs, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        _state.Evaluate("query_range", query, queries => queries.Range(query, startMs, endMs, stepMs, Own(parameters), cancellationToken));

    /// <summary>
    /// Reads the raw samples, floats and histograms, of every matching series. Of samples written meanwhile, each series holds a prefix of those written to it,
    /// in the order they were written; different series may be caught at different moments.
    /// </summary>
    /// <param name="matchers">All must match; none selects every series.</param>
    /// <param name="start">The first instant wanted.</param>
    /// <param name="end">The last instant wanted.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <returns>
    /// The series with samples in the range, in no particular order, and warnings of what is damaged. Stop enumerating, or finish, to let go of what is read.
    /// </returns>
    public SelectedSeries SelectAsync(
        IReadOnlyList<LabelMatcher> matchers, DateTimeOffset start, DateTimeOffset end, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(matchers);
        return new SelectedSeries(Open.Reader, new SeriesSelection(matchers, TimeRange.Between(start, end)), cancellationToken);
    }

    /// <summary>
    /// Closes the database: its log is synced and its folder let go. One that is still being opened is given up, and its folder let go, too. Does nothing
    /// the second time.
    /// </summary>
    public ValueTask DisposeAsync() => _tenant is null ? _state.DisposeAsync() : ValueTask.CompletedTask;

    /// <summary>
    /// Opens the database, once. Until that is done queries are answered as <see cref="Opening"/> says, and writes fail with an
    /// <see cref="InvalidOperationException"/>.
    /// </summary>
    /// <param name="cancellationToken">Gives up, as for <see cref="OpenAsync"/>, whose exceptions it throws.</param>
    /// <exception cref="ObjectDisposedException">It was disposed before or meanwhile.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _tenant is null ? _state.StartAsync(cancellationToken) : Task.CompletedTask;

    private QueryParameters? Own(QueryParameters? asked) => _tenant is null ? asked : (asked ?? QueryParameters.Default) with { Tenant = Tenant.Id };
}
