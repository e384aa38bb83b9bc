using Tsdb.Model.Labels;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Monitoring;

/// <summary>Loads and reloads the Prometheus configuration, and starts and stops the components that run it. Safe for concurrent use.</summary>
internal sealed partial class MonitoringHost(
    MonitoringServices services, ServerOptions options, IEnumerable<IMonitoringPart> parts, DatabaseHost host, IClusterHost cluster,
    ILogger<MonitoringHost> logger) : BackgroundService
{
    private readonly Lock _gate = new(); // guards the loader and the fields below, and orders the calls of the parts
    private readonly ConfigLoader _loader = PrometheusFile.LoaderOf(options, services.Files);
    private LoadedConfig? _config;
    private bool _isStopped;
    private volatile string? _reloadError;

    /// <summary>False if the last reload failed, so that an older configuration runs.</summary>
    public bool IsCurrent => _reloadError is null;

    /// <summary>The time of the last successful load.</summary>
    public DateTimeOffset LoadedAt { get; private set; }

    /// <summary>The main file as YAML, with its defaults and without its secrets; null if there is none.</summary>
    public string? Text => options.Monitoring.ConfigPath is not null && Volatile.Read(ref _config)?.Main is { } main ? ConfigText.Of(main) : null;

    // Not a flag that the background task sets: a reload right after the server became ready must take effect before it returns.
    private bool IsRunning => !_isStopped && (host.IsReady || host.WhenReady.IsCompletedSuccessfully);

    /// <summary>Returns the external labels for a tenant's series. Like its targets, they belong only to the tenant of the file.</summary>
    public LabelSet ExternalLabelsOf(string tenant) =>
        (tenant == options.Monitoring.Tenant ? Volatile.Read(ref _config)?.Main.ExternalLabels : null) ?? LabelSet.Empty;

    /// <summary>Returns a warning if the last reload failed, but only for the tenant of the file.</summary>
    /// <remarks>Only administrators get the cause: it may quote a mistyped line, such as <c>password: *secret</c>, which YAML takes for an alias.</remarks>
    public string[] WarningsOf(string tenant, AccessRights rights)
    {
        if (tenant != options.Monitoring.Tenant || _reloadError is not { } error)
        {
            return [];
        }

        string cause = rights.HasFlag(AccessRights.Admin) ? error : "the cause is in the server's log, and is shown to administrators.";
        return [$"The configuration was not reloaded, and the former one keeps running: {cause}"];
    }

    /// <inheritdoc/>
    /// <exception cref="ConfigurationException">The configuration is invalid.</exception>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            Load();
        }

        services.Meter.CreateObservableGauge(
            "prometheus_config_last_reload_successful", () => IsCurrent ? 1 : 0, description: "0 if the last reload of the configuration failed.");
        services.Meter.CreateObservableGauge(
            "prometheus_config_last_reload_success_timestamp_seconds", () => LoadedAt.ToUnixTimeSeconds(), description: "Time of the last successful reload.");
        return base.StartAsync(cancellationToken);
    }

    /// <summary>Reloads all files. After an error the former configuration keeps running.</summary>
    /// <returns>The error; null on success.</returns>
    public string? Reload()
    {
        lock (_gate)
        {
            try
            {
                Load();
                return null;
            }
            catch (ConfigurationException error)
            {
                _reloadError = error.Message;
                LogNotReloaded(logger, error.Message);
                return error.Message;
            }
        }
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        lock (_gate)
        {
            _isStopped = true;
        }

        foreach (IMonitoringPart part in parts.Reverse())
        {
            await part.DisposeAsync();
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The server may be one of its own targets.
        Task ready = host.WhenReady.WaitAsync(stoppingToken);
        await ready.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the exit code reports a failed startup
        if (!ready.IsCompletedSuccessfully)
        {
            return;
        }

        lock (_gate)
        {
            _isStopped |= stoppingToken.IsCancellationRequested;
            Apply(_config!);
        }

        await (options.Monitoring.ReloadInterval is { } interval ? PollAsync(interval, stoppingToken) : Task.CompletedTask);
    }

    // A checksum must be seen twice, so that files are not read while they are being replaced.
    private Task PollAsync(TimeSpan interval, CancellationToken stoppingToken)
    {
        (ulong Seen, ulong Tried) last = default;
        return new BackgroundLoop("config_reload", interval, services.Time).RunAsync(BackgroundLoop.Round(Poll), logger, stoppingToken);

        void Poll()
        {
            lock (_gate)
            {
                ulong now = _loader.MeasureChecksum();
                bool isDue = now == last.Seen && now != _loader.Checksum && (IsCurrent || now != last.Tried);
                last = (now, isDue && Reload() is not null ? now : last.Tried);
            }
        }
    }

    private void Load()
    {
        LoadedConfig config = _loader.Load();
        foreach (string warning in config.Warnings.Concat(config.MissingRuleFiles).Except(_config?.Warnings ?? []))
        {
            LogWarning(logger, warning);
        }

        foreach (IMonitoringPart part in parts)
        {
            part.Check(config);
        }

        Apply(config);
        (_config, _reloadError, LoadedAt) = (config, null, services.Time.GetUtcNow());
        if (options.Monitoring.ConfigPath is { } path)
        {
            cluster.PublishConfigChecksum(_loader.Checksum);
            LogLoaded(logger, path, config.Jobs.Count, config.RuleGroups.Count);
        }
    }

    private void Apply(LoadedConfig config)
    {
        using (ExecutionContext.SuppressFlow()) // the caller may be a request
        {
            foreach (IMonitoringPart part in IsRunning ? parts : [])
            {
                part.Apply(config);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Loaded {Path}: {Jobs} scrape jobs, {Groups} rule groups")]
    private static partial void LogLoaded(ILogger logger, string path, int jobs, int groups);

    [LoggerMessage(2, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);

    [LoggerMessage(3, LogLevel.Error, "The configuration was not reloaded, and the former one keeps running: {Reason}")]
    private static partial void LogNotReloaded(ILogger logger, string reason);
}
