using MQTTnet;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Creates and deletes the sessions of <see cref="FilterMarkers"/>, each with a brief connection in MQTT 3.1.1.</summary>
/// <param name="options">The settings.</param>
/// <param name="onMessage">Receives the QoS 0 messages that a broker which assigns client IDs sends here in place of the subscriber.</param>
/// <param name="time">The clock.</param>
internal sealed class MarkerClient(MqttOptions options, Action<MqttApplicationMessageReceivedEventArgs> onMessage, TimeProvider time)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UsualResponseTime = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _overdue = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes once an answer is late. Storing must not wait for it any longer then, or the broker's queue may overflow.</summary>
    public Task Overdue => _overdue.Task;

    /// <summary>Creates a session unless it is present. Returns whether it was; null if the broker has refused, or has not answered.</summary>
    public Task<bool?> VisitAsync(string clientId, CancellationToken cancellationToken) =>
        TryConnectAsync(clientId, cleans: false, record: null, cancellationToken);

    /// <summary>Does that for a session that may be the subscriber's, and so takes its QoS 0 backlog.</summary>
    /// <param name="clientId">The session.</param>
    /// <param name="record">Is awaited with true before the broker can create the session, and with false if it then refuses.</param>
    /// <param name="cancellationToken">Aborts the visit.</param>
    public Task<bool?> VisitBlindlyAsync(string clientId, Func<bool, Task> record, CancellationToken cancellationToken) =>
        TryConnectAsync(clientId, cleans: false, record, cancellationToken);

    /// <summary>Returns false if the broker has refused, or has not answered.</summary>
    public async Task<bool> TryDeleteAsync(string clientId, CancellationToken cancellationToken) =>
        await TryConnectAsync(clientId, cleans: true, record: null, cancellationToken) is not null;

    private async Task<bool?> TryConnectAsync(string clientId, bool cleans, Func<bool, Task>? record, CancellationToken cancellationToken)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        var backlog = new DivertedBacklog(client, onMessage, time);
        MqttClientOptions request = new BrokerDialer(options) { OnOpen = () => record?.Invoke(true) ?? Task.CompletedTask }.CreateRequest(clientId);
        (request.CleanSession, request.Timeout) = (cleans, ResponseTimeout);

        // MQTTnet applies its timeout only to calls without a token.
        Task<MqttClientConnectResult> connecting = client.ConnectAsync(request, CancellationToken.None).WaitAsync(cancellationToken);
        using (time.CreateTimer(_ => _overdue.TrySetResult(), state: null, UsualResponseTime, Timeout.InfiniteTimeSpan))
        {
            await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (!connecting.IsCompletedSuccessfully || await connecting is not { ResultCode: MqttClientConnectResultCode.Success } result)
        {
            await (record is not null && connecting.IsCompletedSuccessfully ? record(false) : Task.CompletedTask);
            return null;
        }

        await (record is not null && result.IsSessionPresent ? backlog.TakeAsync(cancellationToken) : Task.CompletedTask);
        await client.DisconnectAsync(new MqttClientDisconnectOptions(), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result.IsSessionPresent;
    }
}
