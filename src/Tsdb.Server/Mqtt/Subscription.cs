using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Mqtt;

/// <summary>Resumes the session on one connection, and stores its messages until that ends. Single use.</summary>
internal sealed class Subscription : IDisposable
{
    public static readonly TimeSpan RoleCheckInterval = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxBacklogWait = TimeSpan.FromMinutes(5);

    private readonly MqttOptions _options;
    private readonly IHomeState _state;
    private readonly MessageWriter _writer;
    private readonly MqttReport _report;
    private readonly TimeProvider _time;
    private readonly string[] _filters;
    private readonly MessageQueue _queue;
    private readonly BrokerConnection _connection;
    private readonly CancellationTokenSource _aborted;
    private Task _storing = Task.CompletedTask;

    public Subscription(MqttOptions options, IHomeState state, MessageWriter writer, MqttReport report, TimeProvider time)
    {
        (_options, _state, _writer, _report, _time) = (options, state, writer, report, time);
        _filters = TopicFilters.WithoutOverlaps(options.Patterns.Select(pattern => pattern.Filter));
        _queue = new MessageQueue(report, time);
        _connection = new BrokerConnection(options, _queue);
        _aborted = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
    }

    /// <summary>Returns false once another node is to take over the session.</summary>
    public required Func<bool> IsPrimary { private get; init; }

    /// <summary>Returns true if an earlier client ID may have been lost.</summary>
    public required Func<bool> MayHaveLostState { private get; init; }

    /// <summary>True if the connection was established, and this server has not ended it.</summary>
    public bool WasEndedByBroker { get; private set; }

    /// <summary>Returns why the connection has failed or ended; null if this server has ended it.</summary>
    /// <param name="stopping">Ends the connection once the received messages are stored.</param>
    public async Task<string?> RunAsync(CancellationToken stopping)
    {
        await using CancellationTokenRegistration onStop = stopping.Register(Drain);
        Task roleWatch = AbortUnlessPrimaryAsync();
        try
        {
            await SubscribeAsync();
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
            await Task.WhenAll(roleWatch, _storing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _queue.Abandon();
        }
    }

    public void Dispose()
    {
        _connection.Dispose();
        _aborted.Dispose();
    }

    private void Drain()
    {
        _queue.Close();
        _aborted.CancelAfter(_queue.Bytes > 0 || _report.IsConnected ? DrainTimeout : TimeSpan.Zero);
    }

    private async Task SubscribeAsync()
    {
        MqttSession session = await MqttSession.OpenAsync(_state, _options.ClientId, _aborted.Token);
        bool isPresent = await _connection.ConnectAsync(session.ClientId, _aborted.Token);
        if (!isPresent && (session.Filters is not [] || MayHaveLostState()))
        {
            _report.SessionLost(session.Filters is [] ? "the client ID may have been lost with the file STATE" : "the broker has not kept the session");
        }

        _storing = StoreAsync();

        // In 3.1.1, subscribing replays the retained messages, which the backlog must not be taken for. The session should have the filters already.
        if (!_options.IsVersion5 && isPresent && session.Filters.SequenceEqual(_filters))
        {
            _report.Connected(session.ClientId, _queue, refusal: null);
            await WaitForBacklogAsync();
        }

        if (!_storing.IsCompleted)
        {
            _queue.HasSubscribed = true;
            _report.Connected(session.ClientId, _queue, await UpdateFiltersAsync(session));
        }
    }

    private async Task WaitForBacklogAsync()
    {
        long start = _time.GetTimestamp();
        while (!_queue.IsIdle && !_storing.IsCompleted && _time.GetElapsedTime(start) < MaxBacklogWait)
        {
            await Task.WhenAny(_storing, Task.Delay(RoleCheckInterval, _time, _aborted.Token));
        }
    }

    // A filter is recorded before it is subscribed and forgotten after it is unsubscribed, so that none remains after a crash.
    private async Task<string?> UpdateFiltersAsync(MqttSession session)
    {
        session = await session.WithAsync([.. _filters.Union(session.Filters)], _state, _aborted.Token);
        string? refusal = await _connection.SubscribeAsync(_filters, _aborted.Token);
        await _connection.UnsubscribeAsync([.. session.Filters.Except(_filters)], _aborted.Token);
        await session.WithAsync(_filters, _state, _aborted.Token);
        return refusal;
    }

    private async Task StoreAsync()
    {
        while (await _queue.TakeAsync(_aborted.Token) is [_, ..] batch)
        {
            await _writer.StoreAsync(batch, _aborted.Token);
            await _connection.AcknowledgeAsync(batch, _aborted.Token);
        }

        WasEndedByBroker = _connection.EndReason is not null;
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
