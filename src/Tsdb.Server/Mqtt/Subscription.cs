using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Mqtt;

/// <summary>Resumes the session on one connection, and stores its messages until that ends. Single use.</summary>
internal sealed class Subscription : IDisposable
{
    public static readonly TimeSpan RoleCheckInterval = TimeSpan.FromMilliseconds(500);

    private const int BurstMessages = 10; // in one interval

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BacklogSilence = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SilenceAfterBurst = TimeSpan.FromSeconds(45); // NATS holds back for 30 s what has exceeded its window
    private static readonly TimeSpan MaxBacklogWait = TimeSpan.FromMinutes(5);

    private readonly MqttOptions _options;
    private readonly IHomeState _state;
    private readonly MessageWriter _writer;
    private readonly MqttReport _report;
    private readonly TimeProvider _time;
    private readonly string[] _filters;
    private readonly RetainedReplays _replays;
    private readonly MessageQueue _queue;
    private readonly BrokerConnection _connection;
    private readonly CancellationTokenSource _aborted;
    private Task _storing = Task.CompletedTask;
    private CancellationToken _stopping;
    private volatile bool _awaitsReplays;

    public Subscription(MqttOptions options, IHomeState state, MessageWriter writer, MqttReport report, TimeProvider time)
    {
        (_options, _state, _writer, _report, _time) = (options, state, writer, report, time);
        _filters = TopicFilters.WithoutOverlaps(options.Patterns.Select(pattern => pattern.Filter));
        _replays = new RetainedReplays(_filters);
        _queue = new MessageQueue(_replays, report, time);
        _connection = new BrokerConnection(options, _queue);
        _replays.CountBeforeBarrier = () => _connection.Barrier?.MessagesBefore ?? 0;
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

        // The next connection would store the unacknowledged part of a replay.
        long start = _time.GetTimestamp();
        for (long count = -1; _awaitsReplays && count != _replays.ReplayCount && _time.GetElapsedTime(start) < DrainTimeout;)
        {
            count = _replays.ReplayCount;
            await Task.Delay(RoleCheckInterval, _time, _aborted.Token);
        }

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

        _awaitsReplays = session.Replaying is not null;
        _storing = StoreAsync();
        await UpdateFiltersAsync(session, isPresent);
    }

    private async Task UpdateFiltersAsync(MqttSession session, bool isPresent)
    {
        // Some brokers discard the backlog of a filter that is unsubscribed, and send two copies while it overlaps its replacement. In 3.1.1, subscribing also
        // replays the retained messages, which a backlog must not be taken for. So these filters are put off.
        string[] removed = [.. session.Filters.Except(_filters)];
        string[] replacing = isPresent ? Overlapping(removed) : [];
        string[] later = isPresent && !_options.IsVersion5 ? Overlapping(session.Filters) : replacing;

        // A filter is recorded before it is subscribed and forgotten after it is unsubscribed, so that none remains after a crash.
        session = await session.WithAsync([.. _filters.Union(session.Filters)], _state, _aborted.Token);
        string? refusal = null;
        await SubscribeAsync([.. _filters.Except(later)]);
        if (later.Length > 0)
        {
            _report.Connected(
                session.ClientId, _queue, replacing is [var first, ..] ? $"{first} is not subscribed until the session's backlog has arrived" : refusal);

            // A replacement misses its new topics meanwhile, so light traffic does not delay it.
            if (!await TryAwaitSilenceAsync(ignoresLightTraffic: replacing.Length > 0))
            {
                return;
            }

            // A connection may have ended before its subscription. A message shows that it has not, unless another filter has brought it.
            await SubscribeAsync([.. later.Where(filter => _replays.Silent.Contains(filter) || replacing.Contains(filter))]);
        }

        await _connection.UnsubscribeAsync([.. removed], _aborted.Token);
        session = await session.WithAsync(_filters, _state, _aborted.Token);
        _report.Connected(session.ClientId, _queue, refusal);
        await AwaitReplaysAsync(session);

        async Task SubscribeAsync(string[] filters)
        {
            if (filters.Length > 0)
            {
                session = _options.IsVersion5 ? session : await session.WithReplayingAsync([.. filters.Union(session.Replaying ?? [])], _state, _aborted.Token);
                _replays.Expect(filters);
                _awaitsReplays = !_options.IsVersion5;
                refusal = await _connection.SubscribeAsync(filters, _aborted.Token) ?? refusal;
            }
        }
    }

    private string[] Overlapping(string[] others) => Array.FindAll(_filters, filter => others.Any(other => TopicFilters.Overlap(filter, other)));

    // The broker queues a replay in the session, so the next connection must expect the rest of one that is interrupted.
    private async Task AwaitReplaysAsync(MqttSession session)
    {
        for (long count = -1; session.Replaying is not null && count != _replays.ReplayCount;)
        {
            count = _replays.ReplayCount;
            if (!await TryAwaitSilenceAsync(ignoresLightTraffic: false))
            {
                return;
            }
        }

        _awaitsReplays = false;
        await session.WithReplayingAsync([], _state, _aborted.Token);
    }

    // Waits until the barrier is passed, and no backlog seems to arrive any more. Returns false if the connection has begun to end first.
    private async Task<bool> TryAwaitSilenceAsync(bool ignoresLightTraffic)
    {
        long start = _time.GetTimestamp();
        (long all, long backlog, long busyAt, TimeSpan silence) = (ignoresLightTraffic ? 0 : _queue.Count, _replays.BacklogCount, start, BacklogSilence);
        while ((_time.GetElapsedTime(busyAt) < silence || _connection.Barrier is { IsPassed: false })
            && _time.GetElapsedTime(start) < MaxBacklogWait && !_storing.IsCompleted)
        {
            await Task.WhenAny(_storing, Task.Delay(RoleCheckInterval, _time, _aborted.Token));
            bool isBusy = _queue.Count - all >= (ignoresLightTraffic ? BurstMessages : 1);
            silence = isBusy && ignoresLightTraffic ? SilenceAfterBurst : silence;
            busyAt = isBusy ? _time.GetTimestamp() : busyAt;
            if (_replays.BacklogCount != backlog || _report.IsWriteFailing) // unlike traffic, these show a backlog, for which there is no time limit
            {
                busyAt = start = _time.GetTimestamp();
            }

            (all, backlog) = (_queue.Count, _replays.BacklogCount);
        }

        return !_storing.IsCompleted && !_stopping.IsCancellationRequested;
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
