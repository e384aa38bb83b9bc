using MQTTnet;
using MQTTnet.Exceptions;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Notices that a session is empty in spite of its markers, by subscribing on a second connection while it is silent. For one connection.</summary>
/// <remarks>
/// The watch has a clean session, so its replay does not pass through the subscriber's queue. It ends at the subscriber's first message, because its copies
/// would take half of the link, and a session that delivers may only be behind.
/// </remarks>
internal sealed class FilterWatch(MqttOptions options, BrokerConnection connection, MessageQueue queue, MqttReport report, TimeProvider time)
{
    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _needless = NewSignal();
    private readonly TaskCompletionSource<string> _firstTopic = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new(); // guards the held messages
    private List<MqttApplicationMessageReceivedEventArgs>? _held = []; // null once the session has missed them
    private long _heldBytes;
    private volatile TaskCompletionSource _missed = NewSignal();
    private volatile Task _running = Task.CompletedTask;

    /// <summary>Is complete from when the session has missed a message until <see cref="StopAsync"/>. Meanwhile the watch queues its own.</summary>
    public Task RenewalDue => _missed.Task;

    /// <summary>Completes once the watch has no message whose fate is open.</summary>
    public Task Settled => _firstTopic.Task.IsCompleted ? _running : Task.CompletedTask;

    /// <summary>Notes a message of the session.</summary>
    public void NoteDelivery() => _needless.TrySetResult();

    /// <summary>Starts watching, unless it already does, or there is no need. Returns once it has subscribed, or has failed to.</summary>
    /// <param name="clientId">That of the subscriber.</param>
    /// <param name="unproven">The filters that only markers vouch for. Those have also shown that the broker assigns no client IDs.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    public Task StartAsync(string clientId, string[] unproven, CancellationToken cancellationToken)
    {
        if (unproven is [] || !_running.IsCompleted || _needless.Task.IsCompleted)
        {
            return Task.CompletedTask;
        }

        TaskCompletionSource subscribed = NewSignal();
        _running = RunAsync(clientId, unproven, subscribed, cancellationToken);
        return Task.WhenAny(subscribed.Task, _running);
    }

    /// <summary>Ends the watch for the rest of the connection.</summary>
    public Task StopAsync()
    {
        _needless.TrySetResult();
        _missed = NewSignal();
        return _running;
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task RunAsync(string clientId, string[] filters, TaskCompletionSource subscribed, CancellationToken cancellationToken)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        TaskCompletionSource ended = NewSignal();
        client.DisconnectedAsync += _ => Task.FromResult(ended.TrySetResult());
        client.ApplicationMessageReceivedAsync += ReceiveAsync;
        try
        {
            await await Task.WhenAny(_needless.Task, SubscribeAsync(client, clientId, filters));
            subscribed.SetResult();
            if (await Task.WhenAny(_needless.Task, _firstTopic.Task, ended.Task) == ended.Task)
            {
                await connection.PingAsync(cancellationToken); // which fails if the broker or the link has ended both
                throw new MqttCommunicationException("its connection has ended");
            }

            await AwaitDeliveryAsync(cancellationToken);
        }
        catch (Exception error)
        {
            string reason = $"{error.GetBaseException().Message.TrimEnd('.')}; until the next attempt in 5 min, only markers show a missing subscription";
            bool isOwnFailure = !cancellationToken.IsCancellationRequested && connection.IsConnected;
            report.Warn("No second connection watches the silent session", isOwnFailure ? reason : null);
        }

        await client.DisconnectAsync(new MqttClientDisconnectOptions(), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // MQTTnet applies its timeout only to calls without a token.
    private async Task SubscribeAsync(IMqttClient client, string clientId, string[] filters)
    {
        MqttClientOptions request = new BrokerDialer(options).CreateRequest(FilterMarkers.NameOf(clientId, 0, "", 'w', 0));
        (request.CleanSession, request.Timeout) = (true, ResponseTimeout);
        MqttClientConnectResultCode answer = (await client.ConnectAsync(request, CancellationToken.None)).ResultCode;
        if (answer != MqttClientConnectResultCode.Success)
        {
            throw new MqttCommunicationException($"the broker has refused it ({answer})");
        }

        MqttClientSubscribeResult[] results = await Task.WhenAll(filters.Select(filter => client.SubscribeAsync(filter)));
        if (results.SelectMany(result => result.Items).FirstOrDefault(item => item.ResultCode > MqttClientSubscribeResultCode.GrantedQoS2) is { } refused)
        {
            throw new MqttCommunicationException($"the broker has refused its subscription to {refused.TopicFilter.Topic}");
        }
    }

    private Task ReceiveAsync(MqttApplicationMessageReceivedEventArgs received)
    {
        received.AutoAcknowledge = false; // the subscriber does that if it stores the message
        if (received.ApplicationMessage.Retain || _needless.Task.IsCompleted)
        {
            return Task.CompletedTask;
        }

        lock (_gate)
        {
            if (_held is null)
            {
                queue.Add(received);
            }
            else if ((_heldBytes += Delivery.SizeOf(received.ApplicationMessage)) <= MessageQueue.MaxBytes) // any others are part of the counted gap
            {
                _held.Add(received);
            }
        }

        _firstTopic.TrySetResult(received.ApplicationMessage.Topic);
        return Task.CompletedTask;
    }

    // A stalled link would look like an empty session, so the time counts from the answer to a ping.
    private async Task AwaitDeliveryAsync(CancellationToken cancellationToken)
    {
        await (_needless.Task.IsCompleted ? Task.CompletedTask : connection.PingAsync(cancellationToken));
        await await Task.WhenAny(_needless.Task, Task.Delay(DeliveryTimeout, time, cancellationToken));
        lock (_gate)
        {
            (List<MqttApplicationMessageReceivedEventArgs> held, _held) = (_held!, null);
            if (_needless.Task.IsCompleted)
            {
                return;
            }

            held.ForEach(queue.Add);
        }

        report.SessionLost($"the session is silent although {await _firstTopic.Task} was published, so it may have lost its subscriptions");
        _missed.TrySetResult();
        await _needless.Task;
    }
}
