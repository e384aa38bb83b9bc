using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Push;

/// <summary>Appends the pushed groups again at startup and at every interval, while this node is the primary. Replicas get the samples from its WAL.</summary>
internal sealed partial class PushRepeater(
    PushGateway gateway, DatabaseHost host, IClusterHost cluster, ServerOptions options, TimeProvider time, ILogger<PushRepeater> log) : BackgroundService
{
    private static readonly TimeSpan RoleCheckInterval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await host.WhenReady.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (host.IsReady)
        {
            await new BackgroundLoop("pushed_groups", TimeSpan.Zero, time, new Backoff(options.Push.Interval)).RunAsync(
                () => RunRoundAsync(stoppingToken), failure => LogFailed(log, failure.Message), stoppingToken);
        }
    }

    private async Task RunRoundAsync(CancellationToken stop)
    {
        bool isPrimary = cluster.AcceptsWrites;
        Task next = Task.Delay(isPrimary ? options.Push.Interval : RoleCheckInterval, time, stop);
        if (isPrimary)
        {
            await gateway.RepeatAsync(stop);
        }

        await next;
    }

    [LoggerMessage(1, LogLevel.Warning, "The pushed groups could not be appended again; retrying at the next interval: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
