using System.Net.Sockets;
using Microsoft.Extensions.Hosting.Systemd;
using Tsdb.Server.Clustering;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Hosting;

/// <summary>Reports to systemd why a node of a cluster is not ready, for <c>systemctl status</c>.</summary>
/// <remarks>It is not a hosted service, because a node may wait for its cluster before the host starts.</remarks>
internal sealed class SystemdStatus(ISystemdNotifier systemd, IClusterHost cluster, TimeProvider time, ILogger<SystemdStatus> logger) : IAsyncDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private Task _loop = Task.CompletedTask;
    private string? _reported;

    /// <summary>Reports each change from now on. A single server has nothing to report.</summary>
    public void Start()
    {
        if (cluster.Options.Cluster.Listen is not null)
        {
            _loop = new BackgroundLoop("systemd_status", CheckInterval, time).RunAsync(BackgroundLoop.Round(Report), logger, _stop.Token);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop;
        _stop.Dispose();
    }

    private void Report()
    {
        string status = cluster.UnreadyReason?.ReplaceLineEndings(" ") ?? ""; // an empty status clears the previous one
        try
        {
            if (status != _reported)
            {
                systemd.Notify(new ServiceState($"STATUS={status}"));
                _reported = status;
            }
        }
        catch (SocketException)
        {
            // systemd is restarting: the next check sends it again.
        }
    }
}
