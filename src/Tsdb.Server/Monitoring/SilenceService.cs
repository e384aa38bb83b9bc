using Tsdb.Model.Placement;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Silences;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Monitoring;

/// <summary>Keeps the silences current for the webhooks of this node. While the home group is unavailable, the known ones apply.</summary>
internal sealed partial class SilenceService(
    SilenceStore store, IClusterHost cluster, ServerOptions options, TimeProvider time, ILogger<SilenceService> logger) : IMonitoringPart, ISilences
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private Task? _refreshing;
    private string? _lastFailure;

    /// <inheritdoc/>
    public SilenceSet Of(string tenant) => store.Of(tenant is "" ? TenantId.Default : TenantId.OfName(tenant));

    /// <inheritdoc/>
    public async Task RefreshAsync()
    {
        string? failure = await store.TryRefreshAsync();
        if (Interlocked.Exchange(ref _lastFailure, failure) is null && failure is not null && cluster.HasSamples)
        {
            LogNotRefreshed(logger, failure);
        }
    }

    /// <inheritdoc/>
    public void Apply(LoadedConfig config)
    {
        if (options.Monitoring.Webhooks.Count > 0 && cluster.HasSamples)
        {
            _refreshing ??= new BackgroundLoop("silences", Interval, time).RunAsync(RefreshAsync, logger, _stop.Token);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_stop.IsCancellationRequested)
        {
            await _stop.CancelAsync();
            await (_refreshing ?? Task.CompletedTask);
            _stop.Dispose();
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Cannot read the silences; the known ones still apply: {Reason}")]
    private static partial void LogNotRefreshed(ILogger logger, string reason);
}
