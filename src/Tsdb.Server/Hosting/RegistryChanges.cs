using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Threads;
using ClusterSettings = System.Collections.Generic.IReadOnlyList<(string Key, System.Collections.Generic.IReadOnlyList<string> Values)>;

namespace Tsdb.Server.Hosting;

/// <summary>Changes tokens and tenants, on all nodes of a cluster. Safe for concurrent use.</summary>
/// <remarks>In a cluster they are settings that Raft commits, and every reachable node has applied a change before it is acknowledged.</remarks>
internal sealed class RegistryChanges(
    RegistryStore store, SettingsStore settings, IClusterHost cluster, ServerOptions options, TimeProvider time, ILogger<RegistryChanges> log)
    : BackgroundService
{
    private static readonly TimeSpan SaveRetryInterval = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _changing = new(1); // otherwise concurrent changes on this node would force each other to retry

    /// <summary>Applies a change. It is in effect on every reachable node when this completes.</summary>
    /// <param name="change">Called again after a concurrent change by another node.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="RequestException">The change is rejected, or the cluster cannot commit now.</exception>
    /// <exception cref="UnavailableException">The files cannot be written, or this server is a standby.</exception>
    public async Task ApplyAsync(Func<Registry, Registry> change, CancellationToken cancellationToken)
    {
        if (!options.Cluster.IsMember)
        {
            cluster.ThrowIfStandby();
            store.Change(change);
            return;
        }

        await _changing.WaitAsync(cancellationToken);
        try
        {
            ClusterSettings committed = await cluster.ChangeSettingsAsync([], [], cancellationToken);
            ClusterSettings wanted;
            do
            {
                wanted = change(store.Current.ReplacedBy(committed)).ToSettings();
                ClusterSettings former = [.. wanted.Select(setting => (setting.Key, ValuesOf(committed, setting.Key)))];
                committed = await cluster.ChangeSettingsAsync(wanted, former, cancellationToken);
            }
            while (!wanted.All(setting => ValuesOf(committed, setting.Key).SequenceEqual(setting.Values)));
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _changing.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => options.Cluster.Listen is null
        ? Task.CompletedTask
        : new BackgroundLoop("registry", SaveRetryInterval, time).RunAsync(BackgroundLoop.Round(RetrySaves), log, stoppingToken);

    private void RetrySaves()
    {
        store.SaveIfUnsaved();
        settings.RetrySave();
    }

    private static IReadOnlyList<string> ValuesOf(ClusterSettings settings, string key) => settings.FirstOrDefault(setting => setting.Key == key).Values ?? [];
}
