using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Client.Errors;
using Tsdb.Client.Reading;
using Tsdb.Client.Transport;
using Tsdb.Client.Writing;
using Tsdb.Model.Ado;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Operations;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Client;

/// <summary>A client of a server or cluster. Thread-safe: create one, share it, and dispose it to send the last writes.</summary>
/// <remarks>
/// Writes are buffered, sent in batches and retried until they are acknowledged. While the buffer is full, <c>Write</c> waits for space, and throws
/// <see cref="UnavailableException"/> once the server has stalled for <see cref="TsdbClientOptions.StallTimeout"/>. Other calls throw
/// <see cref="TsdbRequestException"/> if the server rejects them, and <see cref="UnavailableException"/> if no node responds. The server evaluates queries
/// in whole milliseconds: their times are rounded up, and their steps down.
/// </remarks>
public sealed class TsdbClient : ITsdb, ILabelSpanWriter, IDisposable
{
    /// <summary>The name of the client's meter and activity source.</summary>
    public const string TelemetryName = ClientTelemetry.Name;

    private readonly TsdbClientOptions _options;
    private readonly ILogger _logger;
    private readonly WriteClock _clock;
    private readonly ClientTelemetry _telemetry;
    private readonly Connection _connection;
    private readonly PromRequests _requests;
    private readonly SampleBuffer _buffer;
    private readonly BatchSender _sender;
    private readonly Notices _notices;
    private readonly RecordNames _names = new();
    private readonly ExitSync _exitSync;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _sending; // started by the constructor, awaited by CloseAsync
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isClosing;

    /// <summary>Creates a client of one server, with the default settings. It connects at the first request.</summary>
    public TsdbClient(Uri endpoint)
        : this(new TsdbClientOptions { Endpoints = [endpoint] })
    {
    }

    /// <summary>Creates a client from a URL, or from <c>Endpoint=URL[,URL];Token=...;Tenant=...;Database=...</c>.</summary>
    public TsdbClient(string connectionString)
        : this(TsdbClientOptions.Parse(connectionString))
    {
    }

    /// <summary>Creates a client with the given settings.</summary>
    /// <exception cref="ArgumentException">A setting is invalid; the message names it.</exception>
    public TsdbClient(TsdbClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options.Validated();
        _logger = _options.LoggerFactory.CreateLogger<TsdbClient>();
        _clock = new WriteClock(_options.TimeProvider);
        _telemetry = new ClientTelemetry(_options.TimeProvider);
        (_connection, _requests) = (new Connection(_options, _telemetry, _logger), new PromRequests(_options.Database));
        _buffer = new SampleBuffer(_options, _connection);
        _sender = new BatchSender(_options, _buffer, _connection, _telemetry, _logger);
        _notices = new Notices(_options.LoggerFactory == NullLoggerFactory.Instance ? StandardError.Write : _logger.Notice);
        _telemetry.ObserveBuffer(() => _buffer.Count, _options.Endpoints[0]);
        _exitSync = new ExitSync(_options.Endpoints[0].Authority, _buffer.DrainAtExitAsync);

        // Otherwise all batches would belong to the trace of the request that happened to create the client.
        using (ExecutionContext.SuppressFlow())
        {
            _sending = Task.Run(() => _sender.RunAsync(_stop.Token));
        }
    }

    /// <inheritdoc/>
    public void Write(string metric, double value, params ReadOnlySpan<(string Name, string Value)> labels) =>
        _buffer.Add(metric, labels, _clock.NextNs(), value);

    /// <inheritdoc/>
    public void Write(string metric, DateTimeOffset timestamp, double value, params ReadOnlySpan<(string Name, string Value)> labels) =>
        _buffer.Add(metric, labels, Timestamps.FromDateTimeOffset(timestamp), value);

    /// <inheritdoc/>
    public void Write(LabelSet labels, double value)
    {
        ArgumentNullException.ThrowIfNull(labels);
        _buffer.Add(labels, _clock.NextNs(), value);
    }

    /// <inheritdoc/>
    public void Write(LabelSet labels, DateTimeOffset timestamp, double value)
    {
        ArgumentNullException.ThrowIfNull(labels);
        _buffer.Add(labels, Timestamps.FromDateTimeOffset(timestamp), value);
    }

    /// <inheritdoc/>
    public void WriteRecord<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(T record, string? database = null)
    {
        using RecordLine encoded = RecordEncoder<T>.Encode(record, _clock);
        string name = DatabaseOf(database);
        _names.Claim(encoded, name);
        _buffer.Add(name, encoded);
    }

    /// <inheritdoc/>
    [OverloadResolutionPriority(1)]
    public async Task WriteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        IAsyncEnumerable<T> records, TsdbWriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isClosing, this);
        string database = DatabaseOf(options?.Database);
        CancellationToken disposed = _stop.Token;
        var batcher = new RecordBatcher<T>(options ?? new TsdbWriteOptions(), database, _clock, _names, _options.MaxBatchBytes, SendAsync);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(disposed, cancellationToken);
        await DrainAsync(reports: false, cancellationToken).ConfigureAwait(false); // a buffered record would overwrite a later one
        await batcher.WriteAsync(records, either.Token).ConfigureAwait(false);

        // A batch outlasts the caller's cancellation, but not the client's connections.
        async Task SendAsync(RecordBatch lines, CancellationToken abandoned)
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(disposed, abandoned);
            ended.Token.ThrowIfCancellationRequested();
            await ReportLongWaitAsync(_sender.WriteDirectlyAsync(database, lines, ended.Token)).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public Task WriteRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        IEnumerable<T> records, TsdbWriteOptions? options = null, CancellationToken cancellationToken = default) =>
        WriteRecordsAsync(records.ToAsyncEnumerable(), options, cancellationToken);

    /// <summary>Flushes the buffer, and completes when the server has acknowledged every earlier write.</summary>
    /// <exception cref="PartialWriteException">The server rejected samples since the last call, of any thread.</exception>
    /// <exception cref="UnavailableException">
    /// A batch has been unacknowledged for <see cref="TsdbClientOptions.SyncTimeout"/>. The samples stay buffered and are retried.
    /// </exception>
    public async ValueTask SyncAsync(CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isClosing, this);
        if (await DrainAsync(reports: true, cancellationToken).ConfigureAwait(false) is { } rejected)
        {
            throw rejected;
        }
    }

    /// <inheritdoc/>
    public Task<TsdbResult> QueryAsync(string query, CancellationToken cancellationToken = default) => QueryAsync(query, _clock.Now, cancellationToken);

    /// <inheritdoc/>
    public Task<TsdbResult> QueryAsync(string query, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        return EvaluateAsync(_requests.Query(query, at), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<TsdbResult> QueryRangeAsync(
        string query, DateTimeOffset start, DateTimeOffset end, TimeSpan step, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentOutOfRangeException.ThrowIfLessThan(step, TimeSpan.FromMilliseconds(1));
        ApiArguments.CheckRange(start, end);
        return EvaluateAsync(_requests.QueryRange(query, start, end, step), cancellationToken);
    }

    /// <inheritdoc/>
    /// <remarks>The step is at least the server's <c>Stream:MinStep</c>. After the first result, the enumeration outlasts any outage.</remarks>
    public IAsyncEnumerable<TsdbResult> WatchAsync(string query, TimeSpan step, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        ApiArguments.CheckWatchStep(step);
        return StepsAsync(cancellationToken);

        async IAsyncEnumerable<TsdbResult> StepsAsync([EnumeratorCancellation] CancellationToken stop)
        {
            // The server starts with its most recent step, which may be a whole step old: it only provides the position. The first result's time
            // is taken beforehand, so that it precedes the later steps however long the poll takes.
            DateTimeOffset start = _clock.Now;
            var poller = new LivePoller(_connection, _requests, query, step);
            await poller.PollAsync(stop).ConfigureAwait(false);
            yield return await QueryAsync(query, start, stop).ConfigureAwait(false);
            while (true)
            {
                List<TsdbResult> results = [];
                try
                {
                    results = await poller.PollAsync(stop).ConfigureAwait(false);
                }
                catch (UnavailableException)
                {
                    await Task.Delay(_options.StallTimeout / 2, _options.TimeProvider, stop).ConfigureAwait(false);
                }

                foreach (TsdbResult result in results)
                {
                    yield return result;
                }
            }
        }
    }

    /// <inheritdoc/>
    public Task<TsdbTableResult> QueryInfluxQLAsync(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        Dictionary<string, BoundValue>? values = ParameterValues.Bind(parameters);
        return ReadAsync(
            InfluxStatements.Request(query, values, database ?? _options.Database, isStreamed: false),
            (response, warnings) => _notices.ReportHintsOf(response.Read(body => InfluxStatements.Result(body, warnings))),
            cancellationToken);
    }

    /// <inheritdoc/>
    [RequiresUnreferencedCode(TsdbParameters.TrimWarning)]
    public Task<TsdbTableResult> QueryInfluxQLAsync(
        string query, object parameters, string? database = null, CancellationToken cancellationToken = default) =>
        QueryInfluxQLAsync(query, TsdbParameters.FromObject(parameters), database, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<T> QueryRecordsAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        ApiRequest request = InfluxStatements.Request(query, ParameterValues.Bind(parameters), DatabaseOf(database), isStreamed: true);
        IAsyncEnumerable<RecordPart> parts = StreamAsync(request, RecordStream.ReadAsync, CancellationToken.None); // canceled through its enumerator
        return RecordReader<T>.ReadAsync(parts, parameters is FilterParameters filter ? filter.EndsAt : null, onWarning, _notices, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<TsdbTableResult> QuerySqlAsync(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, CancellationToken cancellationToken = default) =>
        SqlTable.CollectAsync(
            StreamAsync(SqlQuery.Request(query, parameters, DatabaseOf(database)), SqlQuery.ReadAsync, cancellationToken), memory: null, _notices);

    /// <inheritdoc/>
    public IAsyncEnumerable<T> QuerySqlAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        string query, IReadOnlyDictionary<string, object>? parameters = null, string? database = null, Action<string>? onWarning = null,
        CancellationToken cancellationToken = default) =>
        RecordReader<T>.ReadSqlAsync(SqlPartsOf(query, parameters, DatabaseOf(database)), onWarning, _notices, cancellationToken);

    /// <inheritdoc/>
    public DbConnection CreateConnection(string? database = null, Action<string>? onWarning = null) =>
        new AdoConnection(new AdoSource(SqlPartsOf, _notices, _options.TimeProvider), DatabaseOf(database), onWarning);

    /// <inheritdoc/>
    public Task<TsdbStringCollection> LabelNamesAsync(string? selector = null, CancellationToken cancellationToken = default) =>
        ListAsync(_requests.LabelNames(selector), cancellationToken);

    /// <inheritdoc/>
    public Task<TsdbStringCollection> LabelValuesAsync(string name, string? selector = null, CancellationToken cancellationToken = default) =>
        ListAsync(_requests.LabelValues(ApiArguments.LabelName(name), selector), cancellationToken);

    /// <inheritdoc/>
    /// <remarks>The range includes the whole milliseconds of its start and end. The token needs the permission <c>admin</c>.</remarks>
    public async Task DeleteAsync(string selector, DateTimeOffset? start = null, DateTimeOffset? end = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(selector);
        ApiArguments.CheckRange(start, end);
        ObjectDisposedException.ThrowIf(_isClosing, this);
        await DrainAsync(reports: false, cancellationToken).ConfigureAwait(false); // a buffered sample would survive the deletion
        ApiResponse response = await _connection.SendAsync(_requests.Delete(selector, start, end), cancellationToken).ConfigureAwait(false);
        if (response.Status != HttpStatusCode.NoContent)
        {
            throw response.ToError();
        }

        await Hints.CheckDeletionAsync(this, selector, _notices, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends the buffered samples and closes the client. Only the first call throws.</summary>
    /// <exception cref="PartialWriteException">The server rejected samples since the last <see cref="SyncAsync"/>.</exception>
    /// <exception cref="UnavailableException">Samples are lost: a batch has been unacknowledged for <see cref="TsdbClientOptions.SyncTimeout"/>.</exception>
    public ValueTask DisposeAsync() => new(CloseAsync(CancellationToken.None));

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks the calling thread.</summary>
    public void Dispose() => CloseAsync(CancellationToken.None).GetAwaiter().GetResult();

    /// <summary>Like <see cref="DisposeAsync"/>. The token ends the wait for the server. Every loss that it throws has been logged.</summary>
    internal async Task CloseAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isClosing, true))
        {
            await _closed.Task.ConfigureAwait(false);
            return;
        }

        _buffer.Close();
        Task<PartialWriteException?> draining = DrainAsync(reports: true, cancellationToken);
        await ((Task)draining).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        string? backlog = _buffer.DescribeBacklog();
        PartialWriteException? rejected = draining.IsCompletedSuccessfully ? await draining.ConfigureAwait(false) : _buffer.TakeUnreported();
        _exitSync.Dispose();
        _buffer.Dispose();
        _connection.Dispose();
        _telemetry.Dispose();
        _stop.Dispose();
        _closed.SetResult();
        if (backlog is not null)
        {
            string message = $"The client was disposed while {backlog}.";
            _logger.Lost(message);
            throw new UnavailableException(message, TimeSpan.Zero, rejected);
        }

        if (rejected is not null)
        {
            throw rejected;
        }
    }

    /// <summary>Returns why the client cannot use the server now; null if it can.</summary>
    internal async Task<string?> FindFaultAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Unlike the health routes, a query checks the token, and an application serves it too. A token may lack the permission to read.
            ApiRequest probe = ApiRequest.Post("health", "api/v1/query", ("query", "1")) with { IsProbe = true };
            ApiResponse response = await _connection.SendAsync(probe, cancellationToken).ConfigureAwait(false);
            return response.Status is not (HttpStatusCode.OK or HttpStatusCode.Forbidden) ? response.ToError().Message
                : _connection.WriteFailure is null ? null
                : _buffer.DescribeBacklog();
        }
        catch (UnavailableException error)
        {
            return error.Message;
        }
    }

    private string DatabaseOf(string? database) => ApiArguments.Database(database ?? _options.Database);

    private async Task<PartialWriteException?> DrainAsync(bool reports, CancellationToken cancellationToken)
    {
        TimeSpan minWait = _options.StallTimeout < _options.SyncTimeout ? _options.StallTimeout : _options.SyncTimeout;
        Task<PartialWriteException?> draining = _buffer.DrainAsync(_options.SyncTimeout, minWait, reports, cancellationToken);
        await ReportLongWaitAsync(draining).ConfigureAwait(false);
        return await draining.ConfigureAwait(false);
    }

    // A program without a server would seem to hang. Failing early is no option, because the server may be starting.
    private async Task ReportLongWaitAsync(Task writing)
    {
        await writing.WaitAsync(_options.StallTimeout, _options.TimeProvider).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!writing.IsCompleted)
        {
            _notices.Report(
                $"Still waiting for the server ({_connection.WriteFailure ?? "no response yet"}). " +
                $"A write is retried for {_options.SyncTimeout.TotalSeconds} s (setting {nameof(_options.SyncTimeout)}).");
        }

        await writing.ConfigureAwait(false);
    }

    private Task<TsdbResult> EvaluateAsync(ApiRequest request, CancellationToken cancellationToken) =>
        ReadAsync(request, (response, warnings) => response.ReadJson(root => PromJson.Result(root, warnings)), cancellationToken);

    private Task<TsdbStringCollection> ListAsync(ApiRequest request, CancellationToken cancellationToken) =>
        ReadAsync(request, (response, warnings) => response.ReadJson(root => PromJson.List(root, warnings)), cancellationToken);

    private async Task<T> ReadAsync<T>(ApiRequest request, Func<ApiResponse, string[], T> read, CancellationToken cancellationToken)
    {
        string[] warnings = await FlushForReadAsync(cancellationToken).ConfigureAwait(false);
        return read(await _connection.SendAsync(request, cancellationToken).ConfigureAwait(false), warnings);
    }

    // The query is canceled through its enumerator.
    private IAsyncEnumerable<RecordPart> SqlPartsOf(string query, IReadOnlyDictionary<string, object>? parameters, string database) =>
        StreamAsync(SqlQuery.Request(query, parameters, database), SqlQuery.ReadAsync, CancellationToken.None);

    private async IAsyncEnumerable<RecordPart> StreamAsync(
        ApiRequest request, Func<Connection, ApiResponse, CancellationToken, IAsyncEnumerable<RecordPart>> read,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return new RecordPart([], await FlushForReadAsync(cancellationToken).ConfigureAwait(false));
        ApiResponse response = await _connection.SendAsync(request, cancellationToken).ConfigureAwait(false);
        await foreach (RecordPart part in read(_connection, response, cancellationToken).ConfigureAwait(false))
        {
            yield return part;
        }
    }

    // Earlier writes go first, but a server that cannot accept writes may still serve reads. Returns the warnings.
    private async Task<string[]> FlushForReadAsync(CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_isClosing, this);
        try
        {
            await _buffer.DrainAsync(_options.StallTimeout, minWait: TimeSpan.Zero, reports: false, cancellationToken).ConfigureAwait(false);
            return [];
        }
        catch (UnavailableException stalled)
        {
            return [$"The result may lack earlier writes of this client: {stalled.Message}"];
        }
    }
}
