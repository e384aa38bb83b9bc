using MQTTnet;
using MQTTnet.Diagnostics.PacketInspection;
using MQTTnet.Protocol;

namespace Tsdb.Server.Mqtt;

/// <summary>Passes on the QoS 0 messages that a <see cref="MarkerClient"/> gets on one connection. The broker repeats the others.</summary>
internal sealed class DivertedBacklog
{
    private const int PublishType = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    private readonly IMqttClient _client;
    private readonly TimeProvider _time;
    private long _read;
    private long _handled;

    public DivertedBacklog(IMqttClient client, Action<MqttApplicationMessageReceivedEventArgs> onMessage, TimeProvider time)
    {
        (_client, _time) = (client, time);
        client.InspectPacketAsync += packet =>
        {
            Interlocked.Add(ref _read, packet.Direction == MqttPacketFlowDirection.Inbound && packet.Buffer[0] >> 4 == PublishType ? 1 : 0);
            return Task.CompletedTask;
        };
        client.ApplicationMessageReceivedAsync += received =>
        {
            received.AutoAcknowledge = false;
            if (received.ApplicationMessage.QualityOfServiceLevel == MqttQualityOfServiceLevel.AtMostOnce)
            {
                onMessage(received);
            }

            Interlocked.Increment(ref _handled);
            return Task.CompletedTask;
        };
    }

    /// <summary>Waits for the whole backlog, or for the end of the connection.</summary>
    public async Task TakeAsync(CancellationToken cancellationToken)
    {
        // The response follows the backlog, but overtakes the messages in the queue of MQTTnet, which a disconnection discards.
        await _client.PingAsync(CancellationToken.None).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        long read = Volatile.Read(ref _read);
        while (Volatile.Read(ref _handled) < read && _client.IsConnected)
        {
            await Task.Delay(PollInterval, _time, cancellationToken);
        }
    }
}
