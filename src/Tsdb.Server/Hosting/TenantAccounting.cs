using System.Threading.Channels;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Hosting;

/// <summary>Measures tenant storage, persists usage in the file USAGE, and removes what is left of deleted tenants.</summary>
/// <remarks>It writes no file until a tenant is created or a limit is set. Until then it measures only for other shard groups.</remarks>
internal sealed partial class TenantAccounting(
    RegistryStore registry, TenantTable tenants, DatabaseHost host, IClusterHost cluster, ServerOptions options, IFileSystem files, TimeProvider time,
    ILogger<TenantAccounting> log) : BackgroundService
{
    private const int IdleToWorkRatio = 100; // limits measuring to 1% of a core, but it runs at least once a minute

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReconcileInterval = TimeSpan.FromMilliseconds(250); // a recreated tenant may be waiting

    private readonly string _path = Path.Combine(options.DataDirectory, UsageFile.Name);
    private readonly Lazy<TenantMetrics> _metrics = new(() => new TenantMetrics(tenants)); // lazy, because their series take several megabytes
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly TaskCompletionSource _used = new(TaskCreationOptions.RunContinuationsAsynchronously); // once there are tenants, or data of one
    private byte[]? _saved; // null while there is no file
    private long _measured; // the time of the last measurement
    private TimeSpan _idleTime;

    // Other servers poll, because their role changes without notice.
    private bool IsStandalone => cluster is SingleNodeHost;

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        Load();
        registry.Changing += EnableMetrics;
        EnableMetrics(registry.Current);
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        Save();
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        if (_metrics.IsValueCreated)
        {
            _metrics.Value.Dispose();
        }

        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await host.WhenReady.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (IsStandalone && host.IsReady)
        {
            host.Database.Storage.Stored.Incarnations.Changed += () => _changes.Writer.TryWrite(true);
        }

        Task reconciling = RepeatAsync(ReconcileAsync, ReconcileInterval, stoppingToken);
        if (IsStandalone)
        {
            await _used.Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(RepeatAsync(AccountAsync, Interval, stoppingToken), RepeatAsync(ReclaimAsync, Interval, stoppingToken), reconciling);
    }

    private Task RepeatAsync(Func<CancellationToken, Task> work, TimeSpan interval, CancellationToken stop) =>
        new BackgroundLoop("tenant_accounting", interval, time, new Backoff(12 * interval))
            .RunAsync(() => host.IsReady ? work(stop) : Task.CompletedTask, failure => LogFailed(log, failure.Message), stop);

    private async Task ReconcileAsync(CancellationToken stop)
    {
        if (cluster.DecidesOnTenants)
        {
            host.Database.Storage.Stored.Incarnations.Record(adoptsNewer: !options.Cluster.IsMember);
            await tenants.PurgeDeletedAsync(host.Database.Storage, OnPurge, stop);
        }

        if (IsStandalone)
        {
            await _changes.Reader.ReadAsync(stop);
        }
    }

    private void OnPurge(string tenant)
    {
        LogPurging(log, tenant);
        _used.TrySetResult();
    }

    private Task ReclaimAsync(CancellationToken stop) => tenants.TakeDeleted() ? host.Database.ReclaimAsync(stop) : Task.CompletedTask;

    private Task AccountAsync(CancellationToken stop) => !_metrics.IsValueCreated && !cluster.IsSharded ? Task.CompletedTask : DedicatedThread.RunAsync(() =>
    {
        Save();
        if (time.GetElapsedTime(_measured) >= _idleTime)
        {
            _measured = time.GetTimestamp();
            foreach (Tenant tenant in tenants.All)
            {
                tenant.Measure(stop);
            }

            _idleTime = TimeSpan.FromTicks(Math.Min(time.GetElapsedTime(_measured).Ticks * IdleToWorkRatio, TimeSpan.TicksPerMinute));
        }
    });

    private void EnableMetrics(Registry changed)
    {
        if (changed.Tenants.Count > 0)
        {
            _ = _metrics.Value;
            _used.TrySetResult();
        }
    }

    private void Load()
    {
        try
        {
            _saved = files.FileExists(_path) ? files.ReadWhole(_path) : null;
            foreach ((string name, Usage usage) in _saved is null ? [] : UsageFile.Decode(_saved, _path))
            {
                tenants.Find(name)?.Count(usage);
            }
        }
        catch (CorruptionException error)
        {
            LogUsageCorrupt(log, error.Message);
        }
    }

    // Saves only while this server owns the data directory: it is open and has not been replaced.
    private void Save()
    {
        if (!_metrics.IsValueCreated || !host.IsReady || host.Database.Outage is not null)
        {
            return;
        }

        try
        {
            if (tenants.EncodeUsage() is var usage && !usage.AsSpan().SequenceEqual(_saved))
            {
                files.ReplaceListed(_path, usage);
                _saved = usage;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            LogFailed(log, failure.Message);
        }
    }

    [LoggerMessage(1, LogLevel.Error, "Cannot read tenant usage; counting restarts from 0: {Damage}")]
    private static partial void LogUsageCorrupt(ILogger logger, string damage);

    [LoggerMessage(2, LogLevel.Warning, "Cannot update the usage or the data of tenants; will retry: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(3, LogLevel.Warning, "Deleting the data of an earlier tenant {Tenant}, whose deletion this data has missed.")]
    private static partial void LogPurging(ILogger logger, string tenant);
}
