using Microsoft.Extensions.Hosting.Systemd;

namespace Tsdb.Server.Hosting;

/// <summary>Notifies systemd (<c>Type=notify</c>) once the server listens and its database is open, so that dependent units can write immediately.</summary>
/// <remarks>The library's own lifetime would report readiness before WAL replay, and would report a stop when a cluster member restarts in process.</remarks>
internal sealed class SystemdService(ISystemdNotifier systemd, DatabaseHost host) : BackgroundService
{
    /// <summary>Returns the service registration; null if systemd expects no notification.</summary>
    public static Action<IServiceCollection>? Find() => Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is { Length: > 0 } ? Connect() : null;

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Task ready = host.WhenReady.WaitAsync(stoppingToken);
        await ready.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the exit code reports a failed startup
        if (ready.IsCompletedSuccessfully)
        {
            systemd.Notify(ServiceState.Ready);
        }
    }

    private static Action<IServiceCollection> Connect()
    {
        var notifier = new SystemdNotifier();
        return services => services.AddSingleton<ISystemdNotifier>(notifier).AddSingleton<SystemdStatus>().AddHostedService<SystemdService>();
    }
}
