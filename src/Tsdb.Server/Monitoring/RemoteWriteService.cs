using Tsdb.Embedded.Forwarding;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Monitoring.Sources;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Monitoring;

/// <summary>Runs the <c>remote_write</c> section. Each primary sends the series of its own shard group.</summary>
internal sealed class RemoteWriteService(MonitoringServices services, ServerOptions options, DatabaseHost host, IClusterHost cluster, HomeState home)
    : IMonitoringPart
{
    private volatile RemoteWriteManager? _manager;

    /// <inheritdoc/>
    public void Apply(LoadedConfig config)
    {
        if (cluster.HasSamples && options.Monitoring.ConfigPath is not null)
        {
            _manager ??= new RemoteWriteManager(
                services, host.Database, options.DataDirectory, TenantId.OfName(options.Monitoring.Tenant), () => cluster.WritableShards is not null,
                () => cluster.OwnedShards,
                new DatabaseSources(
                    options.Monitoring.SentDatabases, host.DataOf, home.ReadAsync, () => cluster.AcceptsWrites, () => cluster.HasOlderSender));
            _manager.Apply(config.Main.RemoteWrite, config.Main.ExternalLabels);
        }
    }

    /// <inheritdoc cref="RemoteWriteManager.PassOnAsync"/>
    public Task<RouteEnd> PassOnAsync(string tenant, RouteProbe probe, CancellationToken cancellationToken) =>
        tenant == options.Monitoring.Tenant && _manager is { } manager ? manager.PassOnAsync(probe, cancellationToken) : Task.FromResult(RouteEnd.Elsewhere);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _manager?.DisposeAsync() ?? ValueTask.CompletedTask;
}
