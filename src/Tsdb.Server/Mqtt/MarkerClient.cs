using MQTTnet;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Creates and deletes the sessions of <see cref="FilterMarkers"/>, each with a brief connection in MQTT 3.1.1.</summary>
internal sealed class MarkerClient(MqttOptions options)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Creates a session unless it is present. Returns whether it was; null if the broker has refused, or has not answered.</summary>
    public Task<bool?> VisitAsync(string clientId, CancellationToken cancellationToken) => TryConnectAsync(clientId, cleans: false, cancellationToken);

    /// <summary>Returns false if the broker has refused, or has not answered.</summary>
    public async Task<bool> TryDeleteAsync(string clientId, CancellationToken cancellationToken) =>
        await TryConnectAsync(clientId, cleans: true, cancellationToken) is not null;

    private async Task<bool?> TryConnectAsync(string clientId, bool cleans, CancellationToken cancellationToken)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        client.ApplicationMessageReceivedAsync += received =>
        {
            received.AutoAcknowledge = false; // a broker that assigns client IDs sends the subscriber's messages here
            return Task.CompletedTask;
        };
        MqttClientOptions request = new BrokerDialer(options).CreateRequest(clientId);
        (request.CleanSession, request.Timeout) = (cleans, ResponseTimeout);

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
