using Microsoft.Extensions.Hosting.Systemd;

namespace Tsdb.Server.Hosting;

/// <summary>Tells systemd (<c>Type=notify</c>) when the server listens and its database is open, so that what is started after it can write at once.</summary>
/// <remarks>
/// The library's own lifetime would say so before the log is replayed, and would announce a stop when a member of a cluster only starts anew in its process.
/// </remarks>
internal sealed class SystemdService(ISystemdNotifier systemd, DatabaseHost host, IHostApplicationLifetime lifetime) : BackgroundService
{
    /// <summary>What adds this to a server's services; null where systemd waits for no word.</summary>
    public static Action<IServiceCollection>? Find() => Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is { Length: > 0 } ? Connect() : null;

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var listening = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration started = lifetime.ApplicationStarted.Register(listening.SetResult);
        Task ready = Task.WhenAll(listening.Task, host.WhenReady).WaitAsync(stoppingToken);
        await ready.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a start that fails is told by the exit code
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
