using MQTTnet;
using MQTTnet.Exceptions;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Notices a filter that the session lacks in spite of its markers, by subscribing on a second connection too. For one connection.</summary>
/// <remarks>
/// Markers miss whatever changes the session without changing them: the broker, another program, or a CONNECT whose run is killed and then rolled back.
/// The watch has a clean session, so its replay does not pass through the subscriber's queue.
/// </remarks>
internal sealed class FilterWatch(MqttOptions options, BrokerConnection connection, MessageQueue queue, MqttReport report, TimeProvider time)
{
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource _missed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile DeliveryComparison? _comparison;
    private Task _running = Task.CompletedTask;

    /// <summary>Is complete from when the session has missed a message until the watch is stopped, which stores those that it misses meanwhile.</summary>
    public Task RenewalDue => _missed.Task;

    /// <summary>Notes a message of the session.</summary>
    public void NoteDelivered(MqttApplicationMessage message) => _comparison?.AddDelivered(message);

    /// <summary>Starts watching, unless it already does, or there is no need. Returns once it has subscribed, or has failed to.</summary>
    /// <param name="session">The stored session.</param>
    /// <param name="unproven">The filters that only markers vouch for. These also show that the broker assigns no client IDs.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    public Task StartAsync(StoredSession session, string[] unproven, CancellationToken cancellationToken)
    {
        if (unproven is [] || !_running.IsCompleted || _stopped.Task.IsCompleted)
        {
            return Task.CompletedTask;
        }

        var subscribed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running = RunAsync(session, unproven, subscribed, cancellationToken);
        return Task.WhenAny(subscribed.Task, _running);
    }

    /// <summary>Ends the watch for the rest of the connection.</summary>
    public Task StopAsync()
    {
        _stopped.TrySetResult();
        _missed = new TaskCompletionSource();
        return _running;
    }

    private async Task RunAsync(StoredSession session, string[] unproven, TaskCompletionSource subscribed, CancellationToken cancellationToken)
    {
        string[] watched = session.WantedFilters; // so that all of the session's messages can be compared
        var comparison = new DeliveryComparison(watched, unproven, queue.Add);
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        client.ApplicationMessageReceivedAsync += received =>
        {
            received.AutoAcknowledge = false; // or a stored one would be acknowledged twice
            if (!received.ApplicationMessage.Retain)
            {
                comparison.AddReceived(received);
            }

            return Task.CompletedTask;
        };
        try
        {
            _comparison = comparison;
            await SubscribeAsync(client, session.Value.ClientId, watched).WaitAsync(cancellationToken);
            subscribed.SetResult();
            await CompareAsync(client, comparison, cancellationToken);
        }
        catch (Exception error)
        {
            string reason = $"{error.GetBaseException().Message.TrimEnd('.')}; until the next attempt in 5 min, only markers show a missing subscription";
            report.Warn("No second connection watches the topics", connection.IsConnected && !cancellationToken.IsCancellationRequested ? reason : null);
        }

        _comparison = null;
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

    private async Task CompareAsync(IMqttClient client, DeliveryComparison comparison, CancellationToken cancellationToken)
    {
        while (comparison is { MissedTopic: null, IsFutile: false })
        {
            (bool wasEmpty, long batches) = (queue.Bytes == 0, queue.StoredBatches);
            await connection.PingAsync(cancellationToken);
            await Task.Delay(Round, time, cancellationToken);
            comparison.EndRound(wasStoring: wasEmpty || queue.StoredBatches != batches);
            if (!client.IsConnected && comparison.MissedTopic is null)
            {
                throw new MqttCommunicationException("its connection has ended");
            }
        }

        if (comparison.MissedTopic is { } topic)
        {
            report.SessionLost($"the session has not delivered {topic}, unlike a second connection, so it may have lacked a subscription");
            _missed.SetResult();
            await _stopped.Task.WaitAsync(cancellationToken);
        }
    }
}
