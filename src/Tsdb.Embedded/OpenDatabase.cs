using System.Collections.Concurrent;
using System.IO.Pipelines;
using Tsdb.Embedded.Configuration;
using Tsdb.Embedded.Forwarding;
using Tsdb.Embedded.Scoping;
using Tsdb.Import;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Latest;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Sql;
using Tsdb.Storage;
using Tsdb.Storage.Threads;

namespace Tsdb.Embedded;

/// <summary>The components of an open database. Owns the storage engine and the telemetry.</summary>
internal sealed class OpenDatabase : IAsyncDisposable
{
    // Most programs use one protocol, and each writer delays the start.
    private readonly Lazy<RemoteWriter> _remoteWrite;
    private readonly Lazy<OtlpWriter> _otlp;
    private readonly Lazy<ImportWriter> _import;
    private readonly ConcurrentDictionary<TenantId, RecordNames> _recordNames; // shared with the views

    private OpenDatabase(StorageEngine storage, ITenantData data, QueryEngine queries, TimeSeriesDatabaseOptions options, DatabaseTelemetry telemetry)
    {
        (Storage, Data, Queries, Options, Telemetry) = (storage, data, queries, options, telemetry);
        Tenant = storage.Tenant(TenantId.Default);
        Databases = CreateResolver();
        var metrics = new IngestMetrics(telemetry.Meter);
        options.Relabeling?.Merges.Observe(telemetry.Meter);
        RemoteWriteOptions limits = RemoteWriteOptions(options.LineProtocol) with { Ha = options.Ha };
        LineProtocol = new LineProtocolWriter(LinesTo(data), options.LineProtocol, metrics);
        limits.Validate();
        _remoteWrite = new(() => new RemoteWriter(data.Appender, data.Metadata, limits, metrics)
        {
            Exemplars = data.Exemplars,
            Relabeling = options.Relabeling,
            Claims = ClaimsOf(data),
        });
        _otlp = new(() => new OtlpWriter(data.Appender, storage.Series, data.Metadata, options.Otlp, limits, metrics)
        {
            Separate = SeparateSeriesOf(data),
            Exemplars = data.Exemplars,
            Relabeling = options.Relabeling,
        });
        _import = new(() => new ImportWriter(data.Appender, data.Metadata, options.LineProtocol, metrics)
        {
            Exemplars = data.Exemplars,
            Relabeling = options.Relabeling,
            Points = WritePointsAsync,
            Databases = Databases,
            Catalog = data.Schema,
        });
        Samples = new SampleWriter(Tenant, data.Appender, options.LineProtocol, options.Storage.LongestRetention);
        Reader = new RawSampleReader(storage.Series);
        Rejections = new RejectedLines(options);
        _recordNames = [];
        if (metrics.HasListener)
        {
            _ = (RemoteWrite, Otlp, Import); // their gauges exist from the start
        }
    }

    /// <summary>Creates a view scoped to one tenant. The view owns nothing and is not disposed.</summary>
    /// <param name="root">Shares its buffers and caches. Its appender must have the same series handles as that of <paramref name="data"/>.</param>
    /// <param name="tenant">The tenant in the local engine.</param>
    /// <param name="data">The tenant's data.</param>
    /// <param name="queries">Evaluates queries over that data.</param>
    public OpenDatabase(OpenDatabase root, TenantStore tenant, ITenantData data, QueryEngine queries)
    {
        (Storage, Options, Telemetry, Rejections) = (root.Storage, root.Options, root.Telemetry, root.Rejections);
        (Tenant, Data, Queries, _recordNames) = (tenant, data, queries, root._recordNames);
        Databases = CreateResolver();
        var target = new WriteTarget(data.Appender, data.Metadata, data.Exemplars, Options.Relabeling) { Scope = data.Scope };
        LineProtocol = new LineProtocolWriter(root.LineProtocol, LinesTo(data));
        _remoteWrite = new(() => new RemoteWriter(root.RemoteWrite, target) { Claims = ClaimsOf(data) });
        _otlp = new(() => new OtlpWriter(root.Otlp, target, SeparateSeriesOf(data)));
        _import = new(() => new ImportWriter(root.Import, target) { Points = WritePointsAsync, Databases = Databases, Catalog = data.Schema });
        Samples = root.Samples.For(tenant, data.Appender);
        Reader = new RawSampleReader(data.Series);
    }

    /// <summary>The tenant whose samples are written and read.</summary>
    public TenantStore Tenant { get; }

    /// <summary>The tenant's data: <see cref="Tenant"/> itself, unless it is spread over a cluster.</summary>
    public ITenantData Data { get; }

    /// <summary>Resolves the names of the tenant's databases.</summary>
    public DatabaseResolver Databases { get; }

    public TimeSeriesDatabaseOptions Options { get; }

    /// <summary>A time by the system's clock from which no other process has written to the directory.</summary>
    public DateTimeOffset OpenedAt { get; } = TimeProvider.System.GetUtcNow();

    public StorageEngine Storage { get; }

    public QueryEngine Queries { get; }

    public LineProtocolWriter LineProtocol { get; }

    public InfluxEngine InfluxQL => field ??= new(new TableStore(this), Options.Query, Options.InfluxQL, Options.TimeProvider, Tenant.Definitions);

    /// <summary>Null with a storage tier, for which a read may have to wait.</summary>
    public LatestReader? Latest => Options.Storage.Tier is null ? field ??= new(new TableStore(this), InfluxQL) : null;

    public SqlEngine Sql => field ??= new(new TableStore(this), Options.Query, Options.InfluxQL.MaxBuckets, Options.TimeProvider);

    public RemoteWriter RemoteWrite => _remoteWrite.Value;

    public OtlpWriter Otlp => _otlp.Value;

    public ImportWriter Import => _import.Value;

    public SampleWriter Samples { get; }

    public RawSampleReader Reader { get; }

    public DatabaseTelemetry Telemetry { get; }

    public RejectedLines Rejections { get; }

    /// <summary>The record types of the tenant, through any of its handles.</summary>
    public RecordNames RecordNames => field ??= _recordNames.GetOrAdd(Tenant.Id, static _ => new RecordNames());

    /// <summary>Null if forwarding is off, and in a view.</summary>
    public Forwarder? Forwarder { get; private set; }

    /// <summary>Opens the data directory and creates the components on top of it.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="view">Exposes progress and readable data during recovery.</param>
    /// <param name="cancellationToken">Cancels opening.</param>
    public static async Task<OpenDatabase> OpenAsync(TimeSeriesDatabaseOptions options, RecoveryView view, CancellationToken cancellationToken)
    {
        options.Validate();
        int seed = options.RandomSeed ?? unchecked((int)options.TimeProvider.GetTimestamp());
        var services = new StorageServices(options.FileSystem, options.TimeProvider, new Random(seed), options.LoggerFactory);
        bool forwards = options.Forward.Url is not null && !options.ReadOnly;
        StorageOptions engine = forwards ? options.Storage with { OpeningHolds = options.Storage.OpeningHolds + 1 } : options.Storage;
        Task<StorageEngine> opening = options.ReadOnly
            ? ReadOnlyOpener.OpenAsync(options.DataDirectory, image => (options = WriterSettings.Apply(options, image)).Storage, services, cancellationToken)
            : StorageEngine.OpenAsync(
                options.DataDirectory, StoredSizeLimit.AddTo(engine, services.Files, options.DataDirectory), services, view, cancellationToken);
        StorageEngine storage = await opening.ConfigureAwait(false);
        var telemetry = new DatabaseTelemetry(options.TimeProvider);
        try
        {
            var queries = new QueryEngine(storage.Series, options.Query, options.TimeProvider);
            telemetry.ObserveCache(queries);
            var open = new OpenDatabase(storage, storage.Tenant(TenantId.Default), queries, options, telemetry);
            if (forwards)
            {
                open.StartForwarding(services with { Random = new Random(seed) });
            }

            return open;
        }
        catch
        {
            telemetry.Dispose();
            await storage.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates a view of a tenant in the local engine.</summary>
    public OpenDatabase For(TenantId tenant)
    {
        TenantStore store = Storage.Tenant(tenant);
        return new OpenDatabase(this, store, store, Queries);
    }

    /// <summary>Creates a view of the part of this tenant's data that a scope covers.</summary>
    public OpenDatabase Within(DataScope scope) => new(this, Tenant, new ScopedData(Data, scope, Databases.Default.IsShared), Queries);

    /// <summary>Creates writers with their own series caches over other data of the default tenant. The result owns nothing and is not disposed.</summary>
    public OpenDatabase Over(ITenantData data) => new(Storage, data, Queries, Options, Telemetry);

    /// <summary>Records the tags of the rows that earlier releases wrote, unless that is done. Call only where writes are accepted.</summary>
    /// <returns>False if that failed for now, as on a full disk, or if the database is read-only.</returns>
    public async ValueTask<bool> TryLearnTagsAsync(CancellationToken cancellationToken)
    {
        if (Options.ReadOnly)
        {
            return false;
        }

        try
        {
            await Data.Schema.BeginWriteAsync(cancellationToken).ConfigureAwait(false);
            string[] databases = [.. Data.Schema.DatabasesLackingTags];
            if (databases.Length > 0)
            {
                await DedicatedThread.RunAsync(() => InfluxQL.LearnTags(databases, cancellationToken)).ConfigureAwait(false);
            }

            return true;
        }
        catch (TsdbException)
        {
            return false;
        }
    }

    /// <summary>Deletes samples of both namespaces. Their tables keep their tags, unless those cannot be recorded: a deletion must free a full disk.</summary>
    public async Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken)
    {
        await TryLearnTagsAsync(cancellationToken).ConfigureAwait(false);
        await Data.DeleteAsync(selectors, range, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes the rows of records to a database, which it creates if necessary. Does not wait for fsync.</summary>
    /// <exception cref="TsdbRecordException">The database cannot have its own series; nothing was written.</exception>
    public WriteReport WriteRowsTo(string database, ReadOnlySpan<byte> rows)
    {
        ResolvedDatabase resolved = Databases.Resolve(database, DatabaseRoute.Records);
        LineProtocolRequest request = Options.Request(LineProtocolPrecision.Nanoseconds) with { Database = resolved, Rules = new(RowSource.Records) };
        WriteReport report = Complete(LineProtocol.WriteRows(rows, request));
        if (report.WrittenLines > 0)
        {
            Databases.RegisterAsync(resolved.Label).AsTask().GetAwaiter().GetResult();
        }

        return report;
    }

    public WriteReport WriteLines(ReadOnlySpan<byte> text, LineProtocolPrecision precision)
    {
        WriteReport report = LineProtocol.Write(text, OwnRequest(precision));
        if (report.Databases.Count > 0)
        {
            RegisterAsync(report).AsTask().GetAwaiter().GetResult();
        }

        return Complete(report);
    }

    private WriteReport Complete(WriteReport report)
    {
        Data.Schema.SaveAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult(); // samples must not outlive their types in a crash
        return Rejections.Log(report);
    }

    public async ValueTask<WriteReport> WriteLinesAsync(Stream stream, LineProtocolPrecision precision, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(stream);
        PipeReader body = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 128 << 10, leaveOpen: true));
        LineProtocolRequest request = OwnRequest(precision) with { MaxBodyBytes = long.MaxValue };
        WriteReport report = await WriteLinesAsync(body, request, cancellationToken).ConfigureAwait(false);
        await body.CompleteAsync().ConfigureAwait(false);
        await RegisterAsync(report).ConfigureAwait(false);
        return report;
    }

    public async ValueTask<WriteReport> WriteLinesAsync(PipeReader body, LineProtocolRequest request, CancellationToken cancellationToken)
    {
        request = Databases.IsUnified ? request with { Database = Databases.Resolve(request.Database.Name) } : request;
        return Rejections.Log(await LineProtocol.WriteAsync(body, request, cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Rejections.LogPending();
        await using (Storage.ConfigureAwait(false))
        {
            if (Forwarder is not null)
            {
                await Forwarder.DisposeAsync().ConfigureAwait(false);
            }
        }

        Telemetry.Dispose();
    }

    // The lines of an application go to the default database, unless they are a dump whose comments name others.
    private LineProtocolRequest OwnRequest(LineProtocolPrecision precision) => Databases.IsUnified
        ? Options.Request(precision) with { Database = ResolvedDatabase.UnifiedDefault, TakesDatabasesFromComments = true, TakesPoliciesFromComments = true }
        : Options.Request(precision);

    private async ValueTask RegisterAsync(WriteReport report)
    {
        foreach (string name in report.Databases)
        {
            await Databases.RegisterAsync(name).ConfigureAwait(false);
        }
    }

    private void StartForwarding(StorageServices services)
    {
        Forwarder = new Forwarder(Options.Forward, Storage, Databases, Options.DataDirectory, Options.LineProtocol.StoreStrings, services);
        Forwarder.Observe(Telemetry.Meter);
    }

    // The database comes first, so that it is replicated with the points.
    private async ValueTask<WriteReport> WritePointsAsync(PipeReader lines, LineProtocolRequest request, CancellationToken cancellationToken)
    {
        await Databases.RegisterAsync(request.Database.Name).ConfigureAwait(false);
        return await LineProtocol.WriteAsync(lines, request, cancellationToken).ConfigureAwait(false);
    }

    private SeparateSeries SeparateSeriesOf(ITenantData data) => new(data.Series, Tenant.Id, Options.TimeProvider);

    // Separating a database must see all its series.
    private DatabaseResolver CreateResolver() =>
        new(Data.Schema, Data.Databases, Options.AddDatabaseLabel) { Separator = Data.Scope is null ? name => DatabaseSeparation.Ensure(this, name) : null };

    private DivertedLines CommentsOf(LineProtocolRequest request) => new(
        (lines, database, stop) => Import.WriteAsync(
            lines,
            new() { Format = ImportFormat.JsonLines, Resolved = database, ExtraLabels = request.ExtraTags.All, Durability = request.Durability },
            stop),
        Options.LineProtocol.MaxReportedErrors,
        request.ReserveMemory);

    private LineProtocolTarget LinesTo(ITenantData data) => new(data.Appender, data.TypedAppender, data.Schema, Options.Relabeling)
    {
        Comments = CommentsOf,
        Scope = data.Scope,
        Stored = [data.Series, data.TypedSeries],
    };

    private ClaimCache? ClaimsOf(ITenantData data) => Options.Ha is null ? null : new ClaimCache(data.Elections, data.Series, Options.Ha);

    // The label limits apply to every write protocol.
    private static RemoteWriteOptions RemoteWriteOptions(LineProtocolOptions limits) => new()
    {
        MaxLabels = limits.MaxLabels,
        MaxLabelNameBytes = limits.MaxLabelNameBytes,
        MaxLabelValueBytes = limits.MaxLabelValueBytes,
        SeriesCacheBytes = limits.SeriesCacheBytes,
    };
}
