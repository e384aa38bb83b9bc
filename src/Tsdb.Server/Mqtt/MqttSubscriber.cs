using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Storage.State;

namespace Tsdb.Server.Mqtt;

/// <summary>Keeps a session at the broker while this node is the home primary (docs/decisions/0134). Registered only if MQTT is on.</summary>
internal sealed class MqttSubscriber(
    MqttOptions options,
    DatabaseHost host,
    IClusterHost cluster,
    StoredSession session,
    SessionFilters filters,
    MessageWriter writer,
    MqttReport report,
    TimeProvider time)
    : IHostedLifecycleService, IDisposable
{
    private const int SuspiciousEnds = 3;

    private static readonly TimeSpan StableConnection = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ReconnectionPause _pause = new();
    private Task _work = Task.CompletedTask;
    private volatile Subscription? _last;
    private int _shortConnections; // in a row

    /// <inheritdoc cref="Subscription.RenewAsync"/>
    public Task<string?> RenewAsync() => _last?.RenewAsync() ?? Task.FromResult<string?>(Subscription.NoConnection);

    /// <summary>Starts, once the HTTP pipeline exists.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _work = Task.Run(RunAsync, CancellationToken.None);
        return Task.CompletedTask;
    }

    /// <summary>Stores and acknowledges the received messages while the server is still running, so that a restart repeats none.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (!_work.IsCompleted)
        {
            await _stopping.CancelAsync();
            await _work;
        }
    }

    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => _stopping.Dispose();

    private async Task RunAsync()
    {
        await host.WhenReady.WaitAsync(_stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (host.IsReady && !_stopping.IsCancellationRequested)
        {
            report.IsActive = cluster.AcceptsWrites;
            TimeSpan pause = report.IsActive ? await SubscribeAsync() : Subscription.RoleCheckInterval;
            await Task.Delay(pause, time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Returns the pause before the next connection.
    private async Task<TimeSpan> SubscribeAsync()
    {
        long start = time.GetTimestamp();
        using var subscription = new Subscription(options, writer, report, time)
        {
            Session = session,
            Filters = filters,
            IsPrimary = () => cluster.AcceptsWrites,
            MayHaveLostState = () => host.Database.Storage.Stored.Losses.WarningOf(StateKind.MqttSession) is not null,
        };
        _last = subscription;
        string? failure = await subscription.RunAsync(_stopping.Token);
        TimeSpan duration = time.GetElapsedTime(start);
        bool wasStable = duration >= StableConnection;
        if (failure is null || wasStable)
        {
            _shortConnections = 0;
        }

        // Not every broker says why it closes a connection.
        if (subscription.WasEndedByBroker && !wasStable && ++_shortConnections >= SuspiciousEnds)
        {
            failure += $", repeatedly; if a second server has this client ID, as a restored copy does, give it another with {MqttSettings.ClientId.Option}";
        }

        report.Disconnected(_stopping.IsCancellationRequested ? null : failure);
        return _pause.After(duration, hasFailed: failure is not null);
    }
}
