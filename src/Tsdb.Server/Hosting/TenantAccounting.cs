using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;
using Tsdb.Storage.Files;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Hosting;

/// <summary>Measures what tenants hold, keeps what they have used in the file USAGE, and gives the room of deleted ones back.</summary>
/// <remarks>It does nothing, and writes no file, until somebody has made a tenant or set a limit.</remarks>
internal sealed partial class TenantAccounting(
    RegistryStore registry, TenantTable tenants, DatabaseHost host, ServerOptions options, IFileSystem files, TimeProvider time, ILogger<TenantAccounting> log)
    : BackgroundService
{
    private const int RestPerWork = 100; // measuring takes a hundredth of a processor, unless once a minute is more

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(5);

    private readonly string _path = Path.Combine(options.DataDirectory, UsageFile.Name);
    private readonly Lazy<TenantMetrics> _metrics = new(() => new TenantMetrics(tenants)); // room for their series takes some megabytes
    private byte[]? _saved; // null while there is no file
    private long _measured; // when that was done last
    private TimeSpan _rest;

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        Load();
        registry.Changing += ShowMetrics;
        ShowMetrics(registry.Current);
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
        await Task.WhenAll(RepeatAsync(() => AccountAsync(stoppingToken), stoppingToken), RepeatAsync(() => ReclaimAsync(stoppingToken), stoppingToken));
    }

    private Task RepeatAsync(Func<Task> work, CancellationToken stop) => BackgroundLoop.RunAsync(
        async () =>
        {
            await (host.IsReady ? work() : Task.CompletedTask);
            await Task.Delay(Round, time, stop);
        },
        failure => LogFailed(log, failure.Message),
        TimeSpan.FromMinutes(1),
        time,
        stop);

    private Task ReclaimAsync(CancellationToken stop) => tenants.TakeDeleted() ? host.Database.ReclaimAsync(stop) : Task.CompletedTask;

    private Task AccountAsync(CancellationToken stop) => !_metrics.IsValueCreated ? Task.CompletedTask : OwnThread.RunAsync(() =>
    {
        Save();
        if (time.GetElapsedTime(_measured) >= _rest)
        {
            _measured = time.GetTimestamp();
            foreach (Tenant tenant in tenants.All)
            {
                tenant.Measure(stop);
            }

            _rest = TimeSpan.FromTicks(Math.Min(time.GetElapsedTime(_measured).Ticks * RestPerWork, TimeSpan.TicksPerMinute));
        }
    });

    private void ShowMetrics(Registry changed) => _ = changed.Tenants.IsEmpty ? null : _metrics.Value;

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
        catch (CorruptionException damage)
        {
            LogDamaged(log, damage.Message);
        }
    }

    // Only while the folder is this server's: it is open, and nothing has taken its place.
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
                files.Replace(_path, usage);
                _saved = usage;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            LogFailed(log, failure.Message);
        }
    }

    [LoggerMessage(1, LogLevel.Error, "What tenants have used is counted from zero: {Damage}")]
    private static partial void LogDamaged(ILogger logger, string damage);

    [LoggerMessage(2, LogLevel.Warning, "What tenants use could not be measured or saved, which is tried again: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
