using MQTTnet.Exceptions;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Resumes the session on one connection, and stores its messages until that ends. Single use.</summary>
internal sealed class Subscription : IDisposable
{
    /// <summary>The refusal of a renewal that has no connection.</summary>
    public const string NoConnection = "this node has no MQTT connection";

    public static readonly TimeSpan RoleCheckInterval = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    private readonly MessageWriter _writer;
    private readonly MqttReport _report;
    private readonly TimeProvider _time;
    private readonly MessageQueue _queue;
    private readonly BrokerConnection _connection;
    private readonly CancellationTokenSource _abort;
    private readonly CancellationToken _aborted; // a renewal may use it after the source is disposed
    private Task _storing = Task.CompletedTask;
    private volatile bool _isSubscribed;

    public Subscription(MqttOptions options, MessageWriter writer, MqttReport report, TimeProvider time)
    {
        (_writer, _report, _time) = (writer, report, time);
        _abort = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        _aborted = _abort.Token;
        report.Queue = _queue = new MessageQueue(report, time);
        _connection = new BrokerConnection(options, _queue);
        report.HasEnded = () => HasEnded;
    }

    public required StoredSession Session { private get; init; }

    public required SessionFilters Filters { private get; init; }

    /// <summary>Returns false once another node is to take over the session.</summary>
    public required Func<bool> IsPrimary { private get; init; }

    /// <summary>Returns true if an earlier client ID may have been lost.</summary>
    public required Func<bool> MayHaveLostState { private get; init; }

    /// <summary>True if the connection was established, and this server has not ended it.</summary>
    public bool WasEndedByBroker { get; private set; }

    private bool HasEnded => _connection.EndReason is not null;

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
            await _abort.CancelAsync();
            await Task.WhenAll(roleWatch, draining, _storing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _queue.Abandon();
        }
    }

    /// <summary>Subscribes again to all filters. Returns why that has failed, or null. Any thread may call it.</summary>
    public async Task<string?> RenewAsync()
    {
        if (!_isSubscribed || HasEnded || _aborted.IsCancellationRequested)
        {
            return NoConnection;
        }

        try
        {
            return await SubscribeAsync(renewsAll: true);
        }
        catch (Exception error) when (error is MqttCommunicationException or OperationCanceledException or ObjectDisposedException || HasEnded)
        {
            return "the connection has ended before the broker answered";
        }
    }

    public void Dispose()
    {
        _connection.Dispose();
        _abort.Dispose();
    }

    private async Task DrainAfterAsync(CancellationToken stopping)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, _aborted);
        await Task.Delay(Timeout.InfiniteTimeSpan, _time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _abort.CancelAfter(_queue.Bytes > 0 || _connection.IsConnected ? DrainTimeout : TimeSpan.Zero);
        _queue.Close(); // only now, since a client that is about to send its DISCONNECT no longer counts as connected
    }

    private async Task StartAsync()
    {
        await Session.OpenAsync(_aborted);
        bool isPresent = await _connection.ConnectAsync(Session.Value.ClientId, _aborted);
        if (!isPresent && Session.Value.Filters is not [])
        {
            _report.SessionLost("the broker has not kept the session");
        }
        else if (!isPresent && MayHaveLostState())
        {
            _report.SessionLost("the client ID may have been lost with the file STATE");
        }

        if (isPresent && Filters.AreRecorded)
        {
            _report.Connected(Session.Value.ClientId, refusal: null, _connection.ShorterExpirySeconds); // the answer to a renewal follows the backlog
        }

        _storing = StoreAsync();
        try
        {
            await SubscribeAsync(renewsAll: !isPresent);
        }
        catch (Exception) when (!_aborted.IsCancellationRequested)
        {
            _queue.Close();
            await _storing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the broker would not repeat the QoS 0 messages
            throw;
        }
    }

    private async Task<string?> SubscribeAsync(bool renewsAll)
    {
        string? refusal = await Filters.UpdateAsync(_connection, renewsAll, _aborted);
        _isSubscribed = true;
        _report.Connected(Session.Value.ClientId, refusal, _connection.ShorterExpirySeconds);
        return refusal;
    }

    private async Task StoreAsync()
    {
        int unacknowledged = 0;
        while (await _queue.TakeAsync(_aborted) is [_, ..] batch)
        {
            await _writer.StoreAsync(batch, _aborted);
            unacknowledged += HasEnded ? batch.Count(delivery => !delivery.IsUnrepeatable) : 0;
            await _connection.AcknowledgeAsync(batch, _aborted);
        }

        _report.MayRepeat(unacknowledged, "the connection ended");
        WasEndedByBroker = HasEnded;
        await Task.WhenAll(CloseAsync(), StoreLateAsync());
    }

    // It does not wait for the broker, which may never answer.
    private async Task StoreLateAsync()
    {
        while (await _queue.TakeLateAsync(_aborted) is [_, ..] late)
        {
            await _writer.StoreAsync(late, _aborted);
        }
    }

    private async Task CloseAsync()
    {
        try
        {
            await _connection.CloseAsync(_aborted);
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
            await Task.Delay(RoleCheckInterval, _time, _aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _abort.CancelAsync();
    }
}
