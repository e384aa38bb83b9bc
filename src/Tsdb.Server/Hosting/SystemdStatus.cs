using System.Net.Sockets;
using Microsoft.Extensions.Hosting.Systemd;
using Tsdb.Server.Clustering;

namespace Tsdb.Server.Hosting;

/// <summary>Reports to systemd why a node of a cluster is not ready, for <c>systemctl status</c>.</summary>
/// <remarks>It is not a hosted service, because a node may wait for its cluster before the host starts.</remarks>
internal sealed class SystemdStatus(ISystemdNotifier systemd, IClusterHost cluster, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new(); // keeps the reports in order
    private ITimer? _timer;
    private string? _reported;

    /// <summary>Reports each change from now on. A single server has nothing to report.</summary>
    public void Start() =>
        _timer = cluster.Options.Cluster.Listen is null ? null : time.CreateTimer(_ => Report(), state: null, TimeSpan.Zero, CheckInterval);

    /// <inheritdoc/>
    public void Dispose() => _timer?.Dispose();

    private void Report()
    {
        lock (_gate)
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
}
