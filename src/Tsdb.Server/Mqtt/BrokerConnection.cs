using System.Net.WebSockets;
using MQTTnet;
using MQTTnet.Exceptions;
using MQTTnet.Formatter;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>One connection to the broker. It has its own client, since MQTTnet would acknowledge an earlier connection's message on the current one.</summary>
internal sealed class BrokerConnection : IDisposable
{
    private const ushort ReceiveMaximum = 1000;
    private const uint SessionExpirySeconds = 7 * 24 * 3600;

    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    private readonly IMqttClient _client = new MqttClientFactory().CreateMqttClient();
    private readonly MqttOptions _options;
    private readonly BrokerDialer _dialer;
    private volatile bool _expectsReplay;

    /// <param name="options">The settings.</param>
    /// <param name="queue">Receives the messages, and is closed when the connection ends.</param>
    public BrokerConnection(MqttOptions options, MessageQueue queue)
    {
        (_options, _dialer) = (options, new BrokerDialer(options));
        _client.ApplicationMessageReceivedAsync += received =>
        {
            // Without a subscription there is no replay. A message with the retain flag then belongs to the backlog, which Aedes flags against the standard.
            queue.Add(received, isReplay: _expectsReplay && received.ApplicationMessage.Retain);
            return Task.CompletedTask;
        };
        _client.DisconnectedAsync += ended =>
        {
            EndReason = ended.Reason == MqttClientDisconnectReason.SessionTakenOver ? "another client has taken over the session"
                : ended.Exception?.GetBaseException().Message.TrimEnd('.') ?? "the broker has closed the connection";
            queue.Close();
            return Task.CompletedTask;
        };
    }

    /// <summary>Null while the connection lasts.</summary>
    public string? EndReason { get; private set; }

    public bool IsConnected => _client.IsConnected;

    /// <summary>How long the broker keeps the session of an absent client, if it has stated less than was asked for.</summary>
    public uint? ShorterExpirySeconds { get; private set; }

    private string ProtocolAdvice => _options.IsVersion5
        ? $"; if the broker lacks MQTT 5, set {MqttSettings.Protocol.Key} to 3.1.1"
        : $"; if the broker needs MQTT 5, set {MqttSettings.Protocol.Key} to 5";

    /// <summary>Connects, and returns true if the broker has kept the session.</summary>
    /// <exception cref="MqttCommunicationException">The broker is unreachable, or has refused.</exception>
    public async Task<bool> ConnectAsync(string clientId, CancellationToken cancellationToken)
    {
        MqttClientConnectResult result = await RequestAsync(clientId, cancellationToken);
        if (result.ResultCode == MqttClientConnectResultCode.Success)
        {
            // MQTTnet has 0 for a broker that states no expiry, and so accepts ours.
            ShorterExpirySeconds = result.SessionExpiryInterval is > 0 and < SessionExpirySeconds ? result.SessionExpiryInterval : null;
            return result.IsSessionPresent;
        }

        string advice = result.ResultCode switch
        {
            MqttClientConnectResultCode.BadUserNameOrPassword or MqttClientConnectResultCode.NotAuthorized =>
                $"; check {MqttSettings.Username.Key} and {MqttSettings.Password.Key}",
            MqttClientConnectResultCode.UnsupportedProtocolVersion or (MqttClientConnectResultCode)1 => ProtocolAdvice, // 1 is the code of 3.1.1
            _ => "",
        };
        throw new MqttCommunicationException($"the broker has refused the connection ({result.ResultCode}){advice}");
    }

    /// <summary>Subscribes with QoS 1, and unsubscribes. Returns the broker's answer for each added filter.</summary>
    /// <remarks>
    /// Neither waits for the other, because a broker may send two copies while it has both of two overlapping filters. Each filter has a packet of its own,
    /// because Aedes stores a forbidden one with the others of its packet, and then refuses the client.
    /// </remarks>
    /// <exception cref="MqttCommunicationException">The connection has ended.</exception>
    public async Task<MqttClientSubscribeResultItem[]> ChangeFiltersAsync(string[] added, string[] removed, CancellationToken cancellationToken)
    {
        _expectsReplay |= added is not [] && !_options.IsVersion5;

        // With a token, MQTTnet applies no timeout. The answers follow the backlog, which can take minutes on a slow link; the pings detect a dead one.
        Task<MqttClientSubscribeResult[]> subscribing = Task.WhenAll(added.Select(filter => SubscribeAsync(filter, cancellationToken)));
        Task unsubscribing = Task.WhenAll(removed.Select(filter => _client.UnsubscribeAsync(filter, cancellationToken)));
        try
        {
            await Task.WhenAll(subscribing, unsubscribing);
        }
        catch (MqttCommunicationException error) when (added is not [])
        {
            throw new MqttCommunicationException(
                $"{error.GetBaseException().Message.TrimEnd('.')} while subscribing; if that repeats, check the permission for {string.Join(", ", added)}");
        }

        return [.. (await subscribing).SelectMany(result => result.Items)];
    }

    /// <summary>Acknowledges messages in order. If the connection has ended, the broker repeats them.</summary>
    public async Task AcknowledgeAsync(List<Delivery> stored, CancellationToken cancellationToken)
    {
        try
        {
            await _dialer.Stream!.CorkAsync(cancellationToken);
            foreach (Delivery delivery in stored.TakeWhile(_ => _client.IsConnected))
            {
                await delivery.Received.AcknowledgeAsync(cancellationToken);
            }

            await _dialer.Stream.UncorkAsync(cancellationToken);
        }
        catch (Exception error) when (error is MqttCommunicationException or IOException or WebSocketException or ObjectDisposedException || !IsConnected)
        {
            // The client reports the end of the connection.
        }
    }

    /// <summary>Ends the connection, once the broker has read all acknowledgments.</summary>
    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        if (_client.IsConnected)
        {
            await _client.PingAsync(CancellationToken.None).WaitAsync(cancellationToken);
            await _client.DisconnectAsync(new MqttClientDisconnectOptions(), cancellationToken);
        }
    }

    public void Dispose() => _client.Dispose();

    private Task<MqttClientSubscribeResult> SubscribeAsync(string filter, CancellationToken cancellationToken)
    {
        var request = new MqttTopicFilter
        {
            Topic = filter,
            QualityOfServiceLevel = MqttQualityOfServiceLevel.AtLeastOnce,
            RetainHandling = _options.IsVersion5 ? MqttRetainHandling.DoNotSendOnSubscribe : default,
        };
        return _client.SubscribeAsync(new MqttClientSubscribeOptions { TopicFilters = [request] }, cancellationToken);
    }

    private async Task<MqttClientConnectResult> RequestAsync(string clientId, CancellationToken cancellationToken)
    {
        byte[]? password = _options.Password is null ? null : System.Text.Encoding.UTF8.GetBytes(_options.Password);
        var request = new MqttClientOptions
        {
            ChannelOptions = new MqttClientTcpOptions { RemoteEndpoint = _options.Broker, StreamProvider = _dialer },
            ProtocolVersion = MqttProtocolVersion.V311,
            ClientId = clientId,
            Credentials = _options.Username is null ? null : new MqttClientCredentials(_options.Username, password),
            CleanSession = false,
            KeepAlivePeriod = KeepAlive,
            Timeout = ResponseTimeout,
        };
        if (_options.IsVersion5)
        {
            (request.ProtocolVersion, request.SessionExpiryInterval, request.ReceiveMaximum) = (MqttProtocolVersion.V500, SessionExpirySeconds, ReceiveMaximum);
        }

        try
        {
            // MQTTnet applies its timeout only to calls without a token.
            return await _client.ConnectAsync(request, CancellationToken.None).WaitAsync(cancellationToken);
        }
        catch (MqttCommunicationException error) when (_dialer.Stream is not null)
        {
            // A broker that rejects the protocol or the client's certificate may only end the connection, as a port with TLS or WebSockets does.
            string certificateAdvice = _options.Tls is null ? "" : $", and whether the broker needs another {MqttSettings.TlsCertificate.Key}";
            throw new MqttCommunicationException(
                $"no valid answer ({error.GetBaseException().Message.TrimEnd('.')}); check that the URL's scheme suits the port{certificateAdvice}"
                + (_options.IsVersion5 ? ProtocolAdvice : ""));
        }
    }
}
