using MQTTnet;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Mqtt;

/// <summary>Resumes the session on one connection, and stores its messages until that ends. Single use.</summary>
internal sealed class Subscription : IDisposable
{
    public static readonly TimeSpan RoleCheckInterval = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    private readonly MqttOptions _options;
    private readonly IHomeState _state;
    private readonly MessageWriter _writer;
    private readonly MqttReport _report;
    private readonly TimeProvider _time;
    private readonly RetainedReplays _replays;
    private readonly MessageQueue _queue;
    private readonly BrokerConnection _connection;
    private readonly BrokerProbe _probe;
    private readonly OriginResolver _origins;
    private readonly CancellationTokenSource _aborted;
    private Task _storing = Task.CompletedTask;
    private CancellationToken _stopping;

    public Subscription(MqttOptions options, IHomeState state, MessageWriter writer, MqttReport report, TimeProvider time, bool mayProbe)
    {
        (_options, _state, _writer, _report, _time) = (options, state, writer, report, time);
        _aborted = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        _replays = new RetainedReplays(options.Filters, options.TrustsRetainFlag);
        _queue = new MessageQueue(report, time);
        _connection = new BrokerConnection(options, Receive, _queue.Close);
        _probe = new BrokerProbe(_connection, options.Filters, time, _aborted.Token) { MayAsk = mayProbe };
        _origins = new OriginResolver(_probe);
        Filters = new FilterUpdate(options, _connection, _replays, _probe, state)
        {
            Silence = new SessionSilence(_queue, _replays, report, time),
            TryPauseAsync = TryPauseAsync,
        };
    }

    public FilterUpdate Filters { get; }

    /// <summary>Returns false once another node is to take over the session.</summary>
    public required Func<bool> IsPrimary { private get; init; }

    /// <summary>Returns true if an earlier client ID may have been lost.</summary>
    public required Func<bool> MayHaveLostState { private get; init; }

    /// <summary>True if the connection was established, and this server has not ended it.</summary>
    public bool WasEndedByBroker { get; private set; }

    /// <summary>True if it has left messages to the next connection, and has ended for that.</summary>
    public bool HasWithheld => _origins.IsWithholding;

    /// <inheritdoc cref="BrokerProbe.IsUnfinished"/>
    public bool EndedWhileProbing => _probe.IsUnfinished;

    /// <summary>Returns why the connection has failed or ended; null if this server has ended it.</summary>
    /// <param name="stopping">Ends the connection once the received messages are stored.</param>
    public async Task<string?> RunAsync(CancellationToken stopping)
    {
        Task draining = DrainAfterAsync(_stopping = stopping);
        Task roleWatch = AbortUnlessPrimaryAsync();
        try
        {
            await StartAsync();
            await _storing;
            return WasEndedByBroker ? _connection.EndReason : null;
        }
        catch (Exception) when (_aborted.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception error)
        {
            return error is OperationCanceledException ? "the broker does not respond" : error.GetBaseException().Message.TrimEnd('.');
        }
        finally
        {
            await _aborted.CancelAsync();
            await Task.WhenAll(roleWatch, draining, _storing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _queue.Abandon();
        }
    }

    public void Dispose()
    {
        _connection.Dispose();
        _aborted.Dispose();
    }

    private async Task DrainAfterAsync(CancellationToken stopping)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, _aborted.Token);
        await Task.Delay(Timeout.InfiniteTimeSpan, _time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _queue.Close();
        _aborted.CancelAfter(_queue.Bytes > 0 || _report.IsConnected ? DrainTimeout : TimeSpan.Zero);
    }

    private async Task StartAsync()
    {
        MqttSession session = await MqttSession.OpenAsync(_state, _options.ClientId, _aborted.Token);
        _replays.Earlier = session;
        bool isPresent = await _connection.ConnectAsync(session, _aborted.Token);
        if (!isPresent && (session.Filters is not [] || MayHaveLostState()))
        {
            _report.SessionLost(session.Filters is [] ? "the client ID may have been lost with the file STATE" : "the broker has not kept the session");
        }

        _replays.IsResumed = isPresent;
        _storing = StoreAsync();
        await Filters.RunAsync(session, isPresent, missing => _report.Connected(session.ClientId, _queue, missing), _aborted.Token);
    }

    private async Task<bool> TryPauseAsync()
    {
        await Task.WhenAny(_storing, Task.Delay(RoleCheckInterval, _time, _aborted.Token));
        return !_storing.IsCompleted && !_stopping.IsCancellationRequested && !_aborted.IsCancellationRequested;
    }

    private void Receive(MqttApplicationMessageReceivedEventArgs received)
    {
        MessageOrigin origin = _replays.OriginOf(received.ApplicationMessage, _connection.Barrier);
        if (!_probe.TryTake(received.ApplicationMessage))
        {
            _queue.Add(received, origin);
        }
    }

    private async Task StoreAsync()
    {
        while (await _queue.TakeAsync(_aborted.Token) is [_, ..] batch)
        {
            List<Delivery> resolved = await _origins.ResolveAsync(batch);
            await _writer.StoreAsync(resolved, _aborted.Token);
            await _connection.AcknowledgeAsync(resolved, _aborted.Token);
            if (HasWithheld)
            {
                // The queue stays open until the connection has ended, for the QoS 0 messages.
                await Filters.WhenAnswered;
                await _connection.CloseAsync(_aborted.Token);
            }
        }

        WasEndedByBroker = _connection.EndReason is not null && !HasWithheld;
        if (!WasEndedByBroker)
        {
            await _connection.CloseAsync(_aborted.Token);
        }
    }

    // The next primary gets the unacknowledged messages. Writing them later from here would overwrite newer ones.
    private async Task AbortUnlessPrimaryAsync()
    {
        while (!_aborted.IsCancellationRequested && IsPrimary())
        {
            await Task.Delay(RoleCheckInterval, _time, _aborted.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _aborted.CancelAsync();
    }
}
