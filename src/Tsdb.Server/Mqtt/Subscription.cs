using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Mqtt;

/// <summary>Resumes the session on one connection, and stores its messages until that ends. Single use.</summary>
internal sealed class Subscription : IDisposable
{
    public static readonly TimeSpan RoleCheckInterval = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BacklogSilence = TimeSpan.FromSeconds(10);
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

    public Subscription(MqttOptions options, IHomeState state, MessageWriter writer, MqttReport report, TimeProvider time)
    {
        (_options, _state, _writer, _report, _time) = (options, state, writer, report, time);
        _filters = TopicFilters.WithoutOverlaps(options.Patterns.Select(pattern => pattern.Filter));
        _replays = new RetainedReplays(_filters);
        _queue = new MessageQueue(_replays, report, time);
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

    private async Task StartAsync()
    {
        MqttSession session = await MqttSession.OpenAsync(_state, _options.ClientId, _aborted.Token);
        bool isPresent = await _connection.ConnectAsync(session, _aborted.Token);
        if (!isPresent && (session.Filters is not [] || MayHaveLostState()))
        {
            _report.SessionLost(session.Filters is [] ? "the client ID may have been lost with the file STATE" : "the broker has not kept the session");
        }

        _storing = StoreAsync();
        await UpdateFiltersAsync(session, isPresent);
    }

    private async Task UpdateFiltersAsync(MqttSession session, bool isPresent)
    {
        // In 3.1.1, subscribing replays the retained messages, which a backlog must not be taken for. So the filters that may have one are put off.
        string[] earlier = isPresent && !_options.IsVersion5 ? session.Filters : [];
        string[] later = Array.FindAll(_filters, filter => earlier.Any(other => TopicFilters.Overlap(filter, other)));
        _replays.Backlog = (earlier, _connection.Barrier);

        // A filter is recorded before it is subscribed and forgotten after it is unsubscribed, so that none remains after a crash.
        session = await session.WithAsync([.. _filters.Union(session.Filters)], _state, _aborted.Token);
        string[] removed = [.. session.Filters.Except(_filters)];
        string? refusal = await SubscribeAsync([.. _filters.Except(later)]);
        if (later.Length > 0)
        {
            // A changed filter misses its new topics meanwhile, so it waits only for a backlog that has the retain flag.
            string? changed = later.Except(earlier).FirstOrDefault();
            _report.Connected(session.ClientId, _queue, changed is null ? refusal : $"{changed} is not subscribed until the session's backlog has arrived");
            if (!await TryAwaitSilenceAsync(() => changed is null ? _queue.Count : _replays.BacklogCount))
            {
                return;
            }

            // A connection may have ended before its subscription. A message shows that it has not, unless another filter has brought it.
            string[] unproven = Array.FindAll(
                later, filter => _replays.Silent.Contains(filter) || removed.Any(other => TopicFilters.Overlap(filter, other)));
            refusal = await SubscribeAsync(unproven) ?? refusal;
        }

        await _connection.UnsubscribeAsync([.. removed], _aborted.Token);
        await session.WithAsync(_filters, _state, _aborted.Token);
        _report.Connected(session.ClientId, _queue, refusal);
    }

    // Returns what the broker has not granted; null if nothing.
    private async Task<string?> SubscribeAsync(string[] filters)
    {
        _replays.Expect(filters);
        return filters is [] ? null : await _connection.SubscribeAsync(filters, _aborted.Token);
    }

    // Waits until the barrier is passed, and a count of messages has stopped growing. Returns false if the connection has ended first.
    private async Task<bool> TryAwaitSilenceAsync(Func<long> count)
    {
        long start = _time.GetTimestamp();
        (long Count, long At) last = (count(), start);
        while ((_time.GetElapsedTime(last.At) < BacklogSilence || _connection.Barrier is { IsPassed: false })
            && _time.GetElapsedTime(start) < MaxBacklogWait && !_storing.IsCompleted)
        {
            await Task.WhenAny(_storing, Task.Delay(RoleCheckInterval, _time, _aborted.Token));
            if (count() != last.Count || _report.IsWriteFailing) // the broker then waits for acknowledgments
            {
                last = (count(), _time.GetTimestamp());
            }
        }

        return !_storing.IsCompleted;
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
