using MQTTnet;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Creates and deletes the sessions of <see cref="FilterMarkers"/>, each with a brief connection in MQTT 3.1.1.</summary>
internal sealed class MarkerClient(MqttOptions options, TimeProvider time)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UsualResponseTime = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _overdue = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes once an answer is late. Storing must not wait for it any longer then, or the broker's queue may overflow.</summary>
    public Task Overdue => _overdue.Task;

    /// <summary>Creates a session unless it is present. Returns whether it was; null if the broker has refused, or has not answered.</summary>
    public Task<bool?> VisitAsync(string clientId, CancellationToken cancellationToken) => VisitAsync(clientId, NothingAsync, cancellationToken);

    /// <summary>Does that, and awaits an action once the connection is open, before the broker can create the session.</summary>
    public Task<bool?> VisitAsync(string clientId, Func<Task> onOpen, CancellationToken cancellationToken) =>
        TryConnectAsync(clientId, cleans: false, onOpen, cancellationToken);

    /// <summary>Returns false if the broker has refused, or has not answered.</summary>
    public async Task<bool> TryDeleteAsync(string clientId, CancellationToken cancellationToken) =>
        await TryConnectAsync(clientId, cleans: true, NothingAsync, cancellationToken) is not null;

    private static Task NothingAsync() => Task.CompletedTask;

    private async Task<bool?> TryConnectAsync(string clientId, bool cleans, Func<Task> onOpen, CancellationToken cancellationToken)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        client.ApplicationMessageReceivedAsync += received =>
        {
            received.AutoAcknowledge = false; // a broker that assigns client IDs sends the subscriber's messages here
            return Task.CompletedTask;
        };
        MqttClientOptions request = new BrokerDialer(options) { OnOpen = onOpen }.CreateRequest(clientId);
        (request.CleanSession, request.Timeout) = (cleans, ResponseTimeout);
        using ITimer watch = time.CreateTimer(_ => _overdue.TrySetResult(), state: null, UsualResponseTime, Timeout.InfiniteTimeSpan);

        // MQTTnet applies its timeout only to calls without a token.
        Task<MqttClientConnectResult> connecting = client.ConnectAsync(request, CancellationToken.None).WaitAsync(cancellationToken);
        await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!connecting.IsCompletedSuccessfully || await connecting is not { ResultCode: MqttClientConnectResultCode.Success } result)
        {
            return null;
        }

        await client.DisconnectAsync(new MqttClientDisconnectOptions(), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result.IsSessionPresent;
    }
}
