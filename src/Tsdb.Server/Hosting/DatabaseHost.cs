using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Query;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Reads;
using Tsdb.Server.Tenants;
using Tsdb.Storage;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Hosting;

/// <summary>Opens the database in the background while the server starts and listens, and closes it after the last request. Safe for concurrent use.</summary>
internal sealed partial class DatabaseHost(
    ServerOptions options,
    IClusterHost cluster,
    SettingsStore settings,
    TenantTable tenants,
    BootstrapSecretFile bootstrapSecret,
    IFileSystem files,
    QueryMemory queryMemory,
    ActiveQueries activeQueries,
    MetricReads reads,
    TimeProvider time,
    ILoggerFactory logging,
    IHostApplicationLifetime lifetime,
    ILogger<DatabaseHost> logger) : IDatabaseHost, IHostedService, IAsyncDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    // A client that polls in a loop would take CPU time from the recovery it waits for. This is half the default timeout of a Kubernetes probe.
    private static readonly TimeSpan ProbeWait = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stopping = new(); // needs no disposal: it has no timer or wait handle
    private readonly Relabeling? _relabeling = options.Ingest.RelabelFile is { } path
        ? RelabelFile.Read(path, files, new ThrottledWarning(message => LogIngestWarning(logger, message), time))
        : null;

    private Task? _work; // set once, by the thread that starts the server
    private volatile TimeSeriesDatabase? _opening; // set while opening; cleared on failure and on close
    private volatile TimeSeriesDatabase? _database;

    /// <inheritdoc/>
    public bool IsReady => _database is not null;

    /// <summary>Completes when the database is open and all ports listen; fails when it could not be opened.</summary>
    public Task WhenReady => _opened.Task;

    /// <summary>Why the database could not be opened; null otherwise.</summary>
    public Exception? Failure { get; private set; }

    /// <inheritdoc/>
    public TimeSeriesDatabase Database => _database ?? throw NotReady();

    /// <inheritdoc/>
    public TimeSeriesDatabase For(HttpContext context) => For(context.Tenant(), cluster.IsSharded && AllowsPartial(context)).Within(context.DataScope());

    /// <inheritdoc/>
    public bool AllowsPartial(HttpContext context) => QueryRequest.AllowsPartial(context, options.Query.Engine);

    /// <inheritdoc/>
    public TimeSeriesDatabase For(Tenant tenant, bool allowsPartial = false)
    {
        TimeSeriesDatabase local = (IsReady ? tenant.Database : null) ?? throw NotReady();
        return cluster.IsSharded ? cluster.Route(local.Tenant, allowsPartial) : local;
    }

    /// <inheritdoc/>
    public TimeSeriesDatabase ReadableFor(HttpContext context)
    {
        StaleData.MarkLoss(context, _database, StateKind.PushedGroup); // a lost group's series end, and only queries show them
        bool readsAllOfDefault = context.Tenant().IsDefault && context.DataScope() is null;
        return readsAllOfDefault && _opening is { } opening && !cluster.IsSharded ? opening : For(context);
    }

    /// <summary>Returns a tenant's data in all shard groups.</summary>
    /// <param name="tenant">The tenant in the local engine.</param>
    public ITenantData DataOf(TenantStore tenant) => cluster.IsSharded ? cluster.Route(tenant, allowsPartial: false).Open.Data : tenant;

    /// <inheritdoc/>
    public async Task WaitForOpeningAsync() => await WhenReady.WaitAsync(ProbeWait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <inheritdoc/>
    public void ThrowIfNotReady()
    {
        if (cluster.HasSamples && Database.Outage is { } outage)
        {
            throw outage;
        }

        if (cluster.UnreadyReason is { } reason)
        {
            throw new UnavailableException(reason, RetryAfter);
        }
    }

    /// <summary>Starts opening the database; idempotent. This is the slowest part of startup, so it is called before the rest is built.</summary>
    public void BeginOpening() => _work ??= Task.Run(OpenAsync);

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        BeginOpening();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        if (_work is not null)
        {
            await _work.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // after a shutdown timeout, the host disposes this
        }

        if (Interlocked.Exchange(ref _database, null) is { } database)
        {
            _opening = null;
            activeQueries.CloseJournal();
            tenants.Close();
            await database.DisposeAsync();
            if (database.Outage is { } outage)
            {
                LogClosedInOutage(logger, outage.Message);
            }
            else
            {
                LogClosed(logger);
            }
        }
    }

    /// <summary>Closes the database if startup failed and the service was never stopped.</summary>
    public async ValueTask DisposeAsync() => await StopAsync(CancellationToken.None);

    private async Task OpenAsync()
    {
        try
        {
            await cluster.PrepareAsync(_stopping.Token);
            if (!cluster.HasSamples)
            {
                bootstrapSecret.Start();
                await WaitForListenersAsync();
                _opened.SetResult();
                LogForwarding(logger);
                return;
            }

            if (!options.Cluster.IsMember)
            {
                cluster.Options = settings.Resolve(cluster.Options);
            }

            long start = time.GetTimestamp();
            var database = new TimeSeriesDatabase(DatabaseOptions());
            _opening = database;
            await database.StartAsync(_stopping.Token);
            settings.TrySave(); // only now, since another server may have had the directory open
            bootstrapSecret.Start(); // before the server is ready, at which a script reads the file
            await WaitForListenersAsync();
            activeQueries.OpenJournal(options.DataDirectory);
            tenants.Open(database);
            cluster.Start(database);
            _database = database;
            string directory = Path.GetFullPath(options.DataDirectory);
            double seconds = time.GetElapsedTime(start).TotalSeconds;
            long series = database.Statistics.HeadSeries;
            LogOpened(logger, directory, seconds, series);
            if (!cluster.IsSharded && files.FileExists(Path.Combine(directory, ShardsFile.Name)))
            {
                LogOneGroup(logger);
            }

            _opened.SetResult();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            _opening = null;

            // Stopped while opening: nothing was written that the next start would miss.
            _opened.SetCanceled(_stopping.Token);
        }
        catch (Exception error)
        {
            _opening = null;
            Failure = error;
            _opened.SetException(error);
            _ = _opened.Task.Exception; // marks it observed; the server reports the failure
            StopServer();
        }
    }

    // A small database opens before the last port does. If the server stops meanwhile, the database must still be published, to be closed.
    private async Task WaitForListenersAsync()
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStarted, _stopping.Token);
        await Task.Delay(Timeout.Infinite, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
    }

    // Waits until the server listens: stopping a host that is still starting ends it with an exception instead of an error message.
    private void StopServer() => lifetime.ApplicationStarted.Register(lifetime.StopApplication);

    private Exception NotReady() => cluster.HasSamples
        ? new UnavailableException($"The server is not ready: {_opening?.Opening.ToString() ?? "the database is being opened"}.", RetryAfter)
        {
            IsFailover = true,
        }
        : new RequestException(StatusCodes.Status409Conflict, "This node is a witness or a gateway, and has no database. Send the request to a data node.");

    private TimeSeriesDatabaseOptions DatabaseOptions() => new()
    {
        DataDirectory = options.DataDirectory,
        Durability = options.Write.Durability,
        LineProtocol = cluster.Options.Write.Lines with { StringFieldSkipped = field => LogStringFieldSkipped(logger, field.Field, field.Measurement) },
        Otlp = cluster.Options.Otlp.Translation,
        Storage = cluster.Options.Storage with
        {
            Tier = cluster.Options.Storage.Tier is { } tier ? tier with { Role = cluster.TierRole } : null,
            OpeningHolds = options.Cluster.Listen is not null || options.Monitoring.ConfigPath is not null ? 1 : 0, // for a node, or else for remote write
        },
        Forward = options.Forward with { Serving = WhenReady },
        Query = options.Query.Engine with { Memory = queryMemory, Reads = reads },
        InfluxQL = options.Query.InfluxQL,
        AddDatabaseLabel = cluster.Options.Write.AddDatabaseLabel,
        ListsWrittenDatabases = true,
        MaintainOnClose = false,
        Relabeling = _relabeling,
        Ha = cluster.Options.Ingest.ToHaOptions(time, message => LogIngestWarning(logger, message)),
        FileSystem = files,
        TimeProvider = time,
        LoggerFactory = logging,
    };

    [LoggerMessage(1, LogLevel.Information, "Ready: {Folder} opened in {Seconds:0.00} s, {Series} series in memory")]
    private static partial void LogOpened(ILogger logger, string folder, double seconds, long series);

    [LoggerMessage(4, LogLevel.Warning,
        "Skipping string field {Field} of {Measurement}: Write:StoreStrings is off (logged once per field)")]
    private static partial void LogStringFieldSkipped(ILogger logger, string field, string measurement);

    [LoggerMessage(11, LogLevel.Warning, "{Message}")]
    private static partial void LogIngestWarning(ILogger logger, string message);

    [LoggerMessage(10, LogLevel.Warning, "This data directory is that of one shard group: results lack the series of any other group")]
    private static partial void LogOneGroup(ILogger logger);

    [LoggerMessage(9, LogLevel.Information, "Ready: this node stores no samples, and forwards requests")]
    private static partial void LogForwarding(ILogger logger);

    [LoggerMessage(2, LogLevel.Information, "Closed: everything is on disk")]
    private static partial void LogClosed(ILogger logger);

    [LoggerMessage(3, LogLevel.Error, "Closed, and the last writes may not be on disk: {Reason}")]
    private static partial void LogClosedInOutage(ILogger logger, string reason);
}
