using Tsdb.Ingest.Messages;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Mqtt;

/// <summary>Keeps a session at the broker while this node is the home primary (docs/decisions/0134). Registered only if MQTT is on.</summary>
internal sealed class MqttSubscriber(
    MqttOptions options, DatabaseHost host, IClusterHost cluster, IHomeState state, MessageWriter writer, MqttReport report, TimeProvider time)
    : IHostedLifecycleService, IDisposable
{
    private const int SuspiciousEnds = 3;

    private static readonly Backoff Reconnection = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));
    private static readonly TimeSpan StableConnection = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RoleCheckInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxBacklogWait = TimeSpan.FromMinutes(5);

    private readonly string[] _filters = TopicFilters.WithoutOverlaps(options.Patterns.Select(pattern => pattern.Filter));
    private readonly CancellationTokenSource _stopping = new();
    private Task _work = Task.CompletedTask;
    private int _shortConnections; // in a row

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
        for (int failures = 0; host.IsReady && !_stopping.IsCancellationRequested;)
        {
            report.IsActive = cluster.AcceptsWrites;
            long start = time.GetTimestamp();
            string? failure = report.IsActive ? await TrySubscribeAsync() : null;
            report.Disconnected(_stopping.IsCancellationRequested ? null : failure);
            failures = failure is null ? 0 : time.GetElapsedTime(start) > StableConnection ? 1 : failures + 1;
            await Task.Delay(report.IsActive ? Reconnection.After(failures) : RoleCheckInterval, time, _stopping.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Returns why the connection has ended; null if this server has ended it.
    private async Task<string?> TrySubscribeAsync()
    {
        var queue = new MessageQueue(report, time);
        using var aborted = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        using var connection = new BrokerConnection(options, queue);
        await using CancellationTokenRegistration onStop = _stopping.Token.Register(() =>
        {
            queue.Close();
            aborted.CancelAfter(queue.Bytes > 0 || report.IsConnected ? DrainTimeout : TimeSpan.Zero);
        });
        Task roleWatch = AbortUnlessPrimaryAsync(aborted);
        Task<string?>? storing = null;
        try
        {
            MqttSession session = await MqttSession.OpenAsync(state, options.ClientId, aborted.Token);
            bool isPresent = await connection.ConnectAsync(session.ClientId, aborted.Token);
            if (!isPresent && (session.Filters is not [] || host.Database.Storage.Stored.Losses.WarningOf(StateKind.MqttSession) is not null))
            {
                report.SessionLost(session.Filters is [] ? "the client ID may have been lost with the file STATE" : "the broker has not kept the session");
            }

            storing = StoreAsync(connection, queue, aborted.Token);

            // In 3.1.1, subscribing replays the retained messages, which the backlog must not be taken for. The session should have the filters already.
            if (!options.IsVersion5 && isPresent && session.Filters.SequenceEqual(_filters))
            {
                report.Connected(session.ClientId, queue, refusal: null);
                for (long start = time.GetTimestamp(); !queue.IsIdle && !storing.IsCompleted && time.GetElapsedTime(start) < MaxBacklogWait;)
                {
                    await Task.WhenAny(storing, Task.Delay(RoleCheckInterval, time, aborted.Token));
                }
            }

            if (!storing.IsCompleted)
            {
                queue.HasSubscribed = true;
                report.Connected(session.ClientId, queue, await UpdateSubscriptionsAsync(connection, session, aborted.Token));
            }

            return await storing;
        }
        catch (Exception error)
        {
            return aborted.IsCancellationRequested ? null
                : error is OperationCanceledException ? "the broker does not respond"
                : error.GetBaseException().Message.TrimEnd('.');
        }
        finally
        {
            await aborted.CancelAsync();
            await Task.WhenAll(roleWatch, storing ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            queue.Abandon();
        }
    }

    // A filter is recorded before it is subscribed and forgotten after it is unsubscribed, so that none remains after a crash.
    private async Task<string?> UpdateSubscriptionsAsync(BrokerConnection connection, MqttSession session, CancellationToken cancellationToken)
    {
        session = await session.WithAsync([.. _filters.Union(session.Filters)], state, cancellationToken);
        string? refusal = await connection.SubscribeAsync(_filters, cancellationToken);
        await connection.UnsubscribeAsync([.. session.Filters.Except(_filters)], cancellationToken);
        await session.WithAsync(_filters, state, cancellationToken);
        return refusal;
    }

    private async Task<string?> StoreAsync(BrokerConnection connection, MessageQueue queue, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        while (await queue.TakeAsync(cancellationToken) is [_, ..] batch)
        {
            await writer.StoreAsync(batch, cancellationToken);
            await connection.AcknowledgeAsync(batch, cancellationToken);
        }

        if (connection.EndReason is not { } reason)
        {
            await connection.CloseAsync(cancellationToken);
            return null;
        }

        // Not every broker says why it closes a connection.
        _shortConnections = time.GetElapsedTime(start) < StableConnection ? _shortConnections + 1 : 0;
        return _shortConnections < SuspiciousEnds
            ? reason
            : $"{reason}, repeatedly; if a second server has this client ID, as a restored copy does, give it another with {MqttSettings.ClientId.Option}";
    }

    // The next primary gets the unacknowledged messages. Writing them later from here would overwrite newer ones.
    private async Task AbortUnlessPrimaryAsync(CancellationTokenSource aborted)
    {
        while (!aborted.IsCancellationRequested && cluster.AcceptsWrites)
        {
            await Task.Delay(RoleCheckInterval, time, aborted.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await aborted.CancelAsync();
    }
}
