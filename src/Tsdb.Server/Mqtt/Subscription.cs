using MQTTnet;
using MQTTnet.Exceptions;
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
    private readonly MessageQueue _queue;
    private readonly ReplayWatch _replayWatch;
    private readonly BrokerConnection _connection;
    private readonly MarkerClient _markerClient;
    private readonly FilterCommands _commands = new();
    private readonly HashSet<string> _warnedOfSilence = [];
    private readonly CancellationTokenSource _aborted;
    private volatile Task _subscribing = Task.CompletedTask;
    private Task _storing = Task.CompletedTask;
    private Task<bool> _flagsBacklog = Task.FromResult(false);
    private ReplayFilter? _replays;

    public Subscription(MqttOptions options, IHomeState state, MessageWriter writer, MqttReport report, TimeProvider time, bool mayProbe)
    {
        (_options, _state, _writer, _report, _time) = (options, state, writer, report, time);
        _aborted = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        report.Queue = _queue = new MessageQueue(report, time);
        _replayWatch = new ReplayWatch(report);
        _connection = new BrokerConnection(options, _replayWatch, Receive, _queue.Close);
        report.HasEnded = () => HasEnded;
        _markerClient = new MarkerClient(options, Receive, time);
        Probe = new BrokerProbe(_connection, options.Filters, time) { MayAddFilters = mayProbe };
        Filters = new FilterUpdate(options, _connection, Probe);
    }

    public BrokerProbe Probe { get; }

    public FilterUpdate Filters { get; }

    /// <summary>The value of <see cref="MqttSession.GrantedTo"/> for this server.</summary>
    public required string Owner { private get; init; }

    /// <summary>That of the earlier connections.</summary>
    public required GuardHistory GuardHistory { private get; init; }

    /// <summary>Returns false once another node is to take over the session.</summary>
    public required Func<bool> IsPrimary { private get; init; }

    /// <summary>Returns true if an earlier client ID may have been lost.</summary>
    public required Func<bool> MayHaveLostState { private get; init; }

    /// <summary>True if the connection was established, and this server has not ended it.</summary>
    public bool WasEndedByBroker { get; private set; }

    private bool HasEnded => _connection.EndReason is not null;

    private bool HasWithheld => _replays?.IsWithholding == true;

    // It has chosen to leave messages to the next connection.
    private bool HandsOver => HasWithheld && _flagsBacklog.IsCompletedSuccessfully;

    /// <summary>Returns why the connection has failed or ended; null if this server has ended it.</summary>
    /// <param name="stopping">Ends the connection once the received messages are stored.</param>
    public async Task<string?> RunAsync(CancellationToken stopping)
    {
        Task draining = DrainAfterAsync(stopping);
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
            _commands.Close();
            await _aborted.CancelAsync();
            await Task.WhenAll(roleWatch, draining, _storing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _queue.Abandon();
        }
    }

    /// <summary>Runs an operator's command. Returns why it is refused, or null.</summary>
    public Task<string?> CommandAsync(FilterCommand command) => command is FilterCommand.Replace && !Filters.HasUnwanted
        ? Task.FromResult<string?>("This node has no MQTT filter that is to be replaced.")
        : HasEnded ? Task.FromResult<string?>(FilterCommands.NoConnection) : _commands.SendAsync(command);

    public void Dispose()
    {
        _connection.Dispose();
        _aborted.Dispose();
    }

    private async Task DrainAfterAsync(CancellationToken stopping)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, _aborted.Token);
        await Task.Delay(Timeout.InfiniteTimeSpan, _time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _aborted.CancelAfter(_queue.Bytes > 0 || _connection.IsConnected ? DrainTimeout : TimeSpan.Zero);
        _queue.Close(); // only now, since a client that is about to send its DISCONNECT no longer counts as connected
    }

    private async Task StartAsync()
    {
        StoredSession session = await StoredSession.OpenAsync(_state, _options, Owner, _aborted.Token);
        var guardClient = new MarkerClient(_options, Receive, _time); // so that storing waits for the MarkerTest after an overdue guard too
        var guard = new SessionGuard(guardClient, session, GuardHistory);
        var markers = new SessionMarkers(_markerClient, _connection, session, guard, _report);
        bool isPresent = await new SessionResumption(_options, _connection, _queue, _report).ConnectAsync(session, guard, MayHaveLostState(), _aborted.Token);
        Task subscribing = TestAndSubscribeAsync(session, markers, isPresent);
        _storing = StoreAsync(session, markers, _replays = new ReplayFilter(_flagsBacklog, () => _replayWatch.HasSubscribed));
        try
        {
            await subscribing;
            await markers.EndStaleAsync(_aborted.Token);
            await CompleteFiltersAsync(Report);
            while (await RefreshUntilCommandAsync(session, markers, Report))
            {
                await _commands.RunNextAsync(command => RunCommandAsync(command, Report));
            }
        }
        catch (MqttCommunicationException)
        {
            _queue.Close();
            await _storing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // for the QoS 0 messages
            throw;
        }
        finally
        {
            markers.ReportStale(); // since this may be the last connection
        }

        void Report()
        {
            if (!HasWithheld && !_storing.IsCompleted)
            {
                string[] unrenewed = [.. Filters.Replacing.Concat(session.NeedsMarkers ? session.WantedFilters : []).Except(_replayWatch.Subscribed)];
                _report.Connected(session.Value.ClientId, Filters.DescribeMissing(), unrenewed);
            }
        }
    }

    // It sets _flagsBacklog before it returns.
    private Task TestAndSubscribeAsync(StoredSession session, SessionMarkers markers, bool isPresent)
    {
        Task<bool> probing = FlagsBacklogAsync(session, isPresent);
        Task testing = TestAsync();
        Task subscribing = _subscribing = SubscribeAsync();
        Task testingLater = TestLaterAsync();
        _flagsBacklog = AfterTestsAsync();
        return Task.WhenAll(subscribing, testingLater);

        async Task TestAsync()
        {
            await probing;
            await markers.Test.RunBeforeSubscribingAsync(_aborted.Token);
        }

        async Task SubscribeAsync()
        {
            await testing;
            await Filters.SubscribeAsync(session, markers, isPresent, await probing, _aborted.Token);
        }

        async Task TestLaterAsync()
        {
            await testing;
            await markers.Test.RunAfterSubscribingAsync(subscribing, _aborted.Token);
        }

        // No message that the broker could repeat is stored before this ends.
        async Task<bool> AfterTestsAsync()
        {
            await await Task.WhenAny(testingLater, _markerClient.Overdue);
            return await probing;
        }
    }

    // The broker is identified once for a session, and so mostly before there is a backlog that the probe could interrupt.
    private async Task<bool> FlagsBacklogAsync(StoredSession session, bool isPresent)
    {
        if (_options.IsVersion5) // which Aedes lacks
        {
            return false;
        }

        if (session.IsAedes is not { } isAedes)
        {
            string[] permitted = isPresent ? [.. session.Value.Filters, .. _options.Filters] : _options.Filters;
            isAedes = await Probe.IsAedesAsync(permitted[0], _aborted.Token);
            await session.ChangeAsync(now => now with { IsAedes = isAedes }, _aborted.Token);
        }

        _replayWatch.QueueLimit = session.QueueLimit;
        return isPresent && isAedes;
    }

    private async Task CompleteFiltersAsync(Action report)
    {
        if (Filters.HasDeferred && await BacklogEnd.WaitAsync(_queue, ended: _storing, onBusy: report, _time))
        {
            await (_subscribing = Filters.CompleteAsync(_aborted.Token));
        }

        // A replay can fill the broker's queue for a moment, or end the connection.
        if (_replayWatch.HasSubscribed && !_options.IsVersion5)
        {
            await Task.WhenAny(_storing, Task.Delay(BacklogEnd.Interval, _time));
        }

        report();
    }

    private async Task<string?> RunCommandAsync(FilterCommand command, Action report)
    {
        if (command is FilterCommand.Replace)
        {
            await (_subscribing = Filters.ReplaceAsync(_aborted.Token));
            report();
            return null;
        }

        if (Filters.HasUnwanted) // whose replacements a renewal would add without a confirmation
        {
            return $"A change of patterns is to be confirmed first, with POST {FilterCommands.ReplacePath}. Renew after that.";
        }

        if (await _flagsBacklog)
        {
            return "On Aedes, a renewal would end the connection, and so lose QoS 0 messages. Each start without a queue limit subscribes again.";
        }

        Filters.DeferRenewal();
        await CompleteFiltersAsync(report);
        return Filters.HasDeferred ? FilterCommands.NoConnection
            : Filters.Answered.Refusal is { } refusal ? $"The renewal is incomplete: {refusal}." : null;
    }

    // Returns false once the connection has ended. A failure, as on a full disk, does not end it. The next round tries again.
    private async Task<bool> RefreshUntilCommandAsync(StoredSession session, SessionMarkers markers, Action report)
    {
        Task<bool> isCommanded = _commands.WaitAsync(ended: _storing);
        while (session.UsesMarkers && await IsDueAsync())
        {
            _report.AreSilent(Array.FindAll(_report.Read().SilentFilters, _warnedOfSilence.Add));
            await RefreshOnceAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await isCommanded;

        async Task<bool> IsDueAsync()
        {
            Task due = Task.Delay(SessionMarkers.RefreshInterval, _time, _aborted.Token);
            await Task.WhenAny(isCommanded, due);
            return due.IsCompletedSuccessfully;
        }

        async Task RefreshOnceAsync()
        {
            if (!await markers.RefreshAsync(_aborted.Token))
            {
                _queue.Close();
            }
            else if (Filters.IsRetryDue)
            {
                await (_subscribing = Filters.RetryAsync(_aborted.Token));
                report();
            }
        }
    }

    private void Receive(MqttApplicationMessageReceivedEventArgs received)
    {
        if (!Probe.TryTake(received.ApplicationMessage))
        {
            _queue.Add(received);
        }
    }

    private async Task StoreAsync(StoredSession session, SessionMarkers markers, ReplayFilter replays)
    {
        var strays = new StrayFilters(_options, _connection, _report, _time);
        Task deleting = Task.CompletedTask;
        int unacknowledged = 0;
        _writer.ForgetRows();
        while (await _queue.TakeAsync(_aborted.Token) is [_, ..] batch)
        {
            List<Delivery> stored = await StoreBatchAsync(batch);
            unacknowledged += HasEnded ? stored.Count(delivery => !delivery.IsUnrepeatable) : 0;
            await _connection.AcknowledgeAsync(stored, _aborted.Token);
            if (strays.TakeRemoved() is [_, ..] removed)
            {
                await Task.WhenAny(deleting = DeleteMarkersAsync(removed, after: deleting), _markerClient.Overdue);
            }

            if (HandsOver)
            {
                await _subscribing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // StartAsync reports its failure
                _queue.Close();
            }
        }

        _report.MayRepeat(unacknowledged, "the connection ended");
        WasEndedByBroker = HasEnded && !HandsOver;
        await Task.WhenAll(CloseAsync(), StoreLateAsync(), deleting);

        async Task DeleteMarkersAsync(string[] removed, Task after)
        {
            try
            {
                await after;
                await markers.DeleteOfStraysAsync(removed, _aborted.Token);
            }
            catch (Exception) // as on a full disk, after which the QoS 0 messages are still to be stored
            {
                _report.MayLeaveMarkers(removed);
                replays.Withhold();
            }
        }

        // It does not wait for the broker, which may never answer.
        async Task StoreLateAsync()
        {
            while (await _queue.TakeLateAsync(_aborted.Token) is [_, ..] late)
            {
                await StoreBatchAsync(late);
            }
        }

        // Returns the messages to acknowledge.
        async Task<List<Delivery>> StoreBatchAsync(List<Delivery> batch)
        {
            List<Delivery> resolved = await replays.ApplyAsync(batch);
            await _writer.StoreAsync(await strays.WithoutCopiesAsync(resolved, session.Value.Filters, _aborted.Token), _aborted.Token);
            return resolved;
        }
    }

    private async Task CloseAsync()
    {
        try
        {
            await _connection.CloseAsync(_aborted.Token);
        }
        finally
        {
            _queue.CloseLate();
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
