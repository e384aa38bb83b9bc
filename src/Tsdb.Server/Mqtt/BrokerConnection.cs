using MQTTnet;
using MQTTnet.Exceptions;
using MQTTnet.Formatter;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using Tsdb.Encoding.Checksums;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>One connection to the broker. It has its own client, since MQTTnet would acknowledge an earlier connection's message on the current one.</summary>
internal sealed class BrokerConnection : IDisposable
{
    private const ushort ReceiveMaximum = 1000;

    private static readonly TimeSpan SessionExpiry = TimeSpan.FromDays(7);
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    private readonly IMqttClient _client = new MqttClientFactory().CreateMqttClient();
    private readonly MqttOptions _options;
    private readonly ReplayWatch _replays;
    private readonly BrokerDialer _dialer;
    private volatile bool _isClosing;

    /// <param name="options">The settings.</param>
    /// <param name="replays">Is notified of the subscriptions and acknowledgments.</param>
    /// <param name="onMessage">Receives the messages, and must not block.</param>
    /// <param name="onEnd">Is called when the connection ends.</param>
    public BrokerConnection(MqttOptions options, ReplayWatch replays, Action<MqttApplicationMessageReceivedEventArgs> onMessage, Action onEnd)
    {
        (_options, _replays, _dialer) = (options, replays, new BrokerDialer(options));
        _client.ApplicationMessageReceivedAsync += received =>
        {
            onMessage(received);
            return Task.CompletedTask;
        };
        _client.DisconnectedAsync += ended =>
        {
            EndReason = ended.Reason == MqttClientDisconnectReason.SessionTakenOver ? "another client has taken over the session"
                : ended.Exception?.GetBaseException().Message.TrimEnd('.') ?? "the broker has closed the connection";
            onEnd();
            return Task.CompletedTask;
        };
    }

    /// <summary>Null while the connection lasts.</summary>
    public string? EndReason { get; private set; }

    public bool IsConnected => _client.IsConnected;

    /// <summary>True if the broker has answered the CONNECT with a refusal.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>True if the broker marks each message with the <see cref="IdentifierOf">identifier</see> of its subscription.</summary>
    public bool HasIdentifiers { get; private set; }

    /// <summary>Returns the subscription identifier of a filter, which brokers store (docs/formats/state-records.md#mqtt-session).</summary>
    public static uint IdentifierOf(string filter) => (Crc32C.Compute(System.Text.Encoding.UTF8.GetBytes(filter)) >> 4) | 1;

    /// <summary>Connects, and returns true if the broker has kept the session.</summary>
    /// <exception cref="MqttCommunicationException">The broker is unreachable, or has refused.</exception>
    public async Task<bool> ConnectAsync(StoredSession session, CancellationToken cancellationToken)
    {
        bool wasConnecting = session.Value.IsConnecting;
        _dialer.OnOpen = () => session.ChangeAsync(now => now with { IsConnecting = true }, cancellationToken);

        // A maximum packet size is not stated, because the broker would discard larger messages silently.
        MqttClientOptions options = _dialer.CreateRequest(session.Value.ClientId);
        (options.KeepAlivePeriod, options.Timeout) = (KeepAlive, ResponseTimeout);
        if (_options.IsVersion5)
        {
            options.ProtocolVersion = MqttProtocolVersion.V500;
            (options.SessionExpiryInterval, options.ReceiveMaximum) = ((uint)SessionExpiry.TotalSeconds, ReceiveMaximum);
        }

        MqttClientConnectResult result = await ConnectAsync(options, cancellationToken);
        if (result.ResultCode == MqttClientConnectResultCode.Success)
        {
            HasIdentifiers = _options.IsVersion5 && result.SubscriptionIdentifiersAvailable;
            return result.IsSessionPresent;
        }

        IsRefused = true;

        // A refusal creates no session. If that cannot be recorded, it only causes a doubt, and must not hide the refusal.
        await session.ChangeAsync(now => now with { IsConnecting = wasConnecting }, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        string advice = result.ResultCode switch
        {
            MqttClientConnectResultCode.BadUserNameOrPassword or MqttClientConnectResultCode.NotAuthorized =>
                $"; check {MqttSettings.Username.Key} and {MqttSettings.Password.Key}",
            MqttClientConnectResultCode.UnsupportedProtocolVersion or (MqttClientConnectResultCode)1 => // the code of 3.1.1
                $"; check {MqttSettings.Protocol.Key}",
            _ => "",
        };
        throw new MqttCommunicationException($"the broker has refused the connection ({result.ResultCode}){advice}");
    }

    /// <summary>Subscribes with QoS 1 and without retained messages, and unsubscribes.</summary>
    /// <remarks>
    /// Neither waits for the other, because a broker may send two copies while it has both of two overlapping filters. Each filter has a packet of its own,
    /// because Aedes stores a forbidden one with the others of its packet, and then refuses the client.
    /// </remarks>
    /// <returns>What the broker has not granted, or null; and in MQTT 5, the removed filters that the session had.</returns>
    /// <exception cref="MqttCommunicationException">The connection has ended.</exception>
    public async Task<(string? Refusal, string[] Existing)> ChangeFiltersAsync(string[] added, string[] removed, CancellationToken cancellationToken)
    {
        MqttRetainHandling replays = _options.IsVersion5 ? MqttRetainHandling.DoNotSendOnSubscribe : default;
        Task<MqttClientSubscribeResult[]> results =
            Task.WhenAll(added.Select(filter => SubscribeAsync(filter, times: 1, MqttQualityOfServiceLevel.AtLeastOnce, replays, cancellationToken)));
        Task<string[]> existing = UnsubscribeAsync(removed, cancellationToken);
        try
        {
            await Task.WhenAll(results, existing);
        }
        catch (MqttCommunicationException error) when (added is not [])
        {
            throw new MqttCommunicationException(
                $"{error.GetBaseException().Message.TrimEnd('.')} while subscribing; if that repeats, check the permission for {string.Join(", ", added)}");
        }

        string? refusal = (await results).SelectMany(result => result.Items).Where(item => item.ResultCode != MqttClientSubscribeResultCode.GrantedQoS1)
            .Select(item => $"the broker has not granted QoS 1 for {item.TopicFilter.Topic} ({item.ResultCode})").FirstOrDefault();
        return (refusal, await existing);
    }

    /// <summary>Subscribes with QoS 0, and with retained messages.</summary>
    public Task ReadRetainedAsync(string topic, CancellationToken cancellationToken) =>
        SubscribeAsync(topic, times: 1, MqttQualityOfServiceLevel.AtMostOnce, MqttRetainHandling.SendAtSubscribe, cancellationToken);

    /// <summary>Subscribes to a filter twice in one packet. Returns true if the broker does not answer each, as clause 3.8.4 requires.</summary>
    public async Task<bool> MergesRepeatedFilterAsync(string filter, MqttQualityOfServiceLevel level, CancellationToken cancellationToken)
    {
        try
        {
            await SubscribeAsync(filter, times: 2, level, MqttRetainHandling.SendAtSubscribe, cancellationToken);
            return false;
        }
        catch (MqttProtocolViolationException) when (_client.IsConnected)
        {
            return true;
        }
    }

    /// <summary>Unsubscribes, with a packet for each filter. In MQTT 5, it returns those that the session had.</summary>
    public async Task<string[]> UnsubscribeAsync(string[] filters, CancellationToken cancellationToken)
    {
        IEnumerable<Task<MqttClientUnsubscribeResult>> requests =
            filters.Select(filter => _client.UnsubscribeAsync(new MqttClientUnsubscribeOptions { TopicFilters = [filter] }, CancellationToken.None));
        MqttClientUnsubscribeResult[] results = await Task.WhenAll(requests).WaitAsync(cancellationToken);
        return [.. filters.Where((_, i) => results[i].Items.Single().ResultCode == MqttClientUnsubscribeResultCode.Success)];
    }

    /// <summary>Acknowledges messages in order. If the connection has ended, the broker repeats them.</summary>
    public async Task AcknowledgeAsync(List<Delivery> stored, CancellationToken cancellationToken)
    {
        try
        {
            _dialer.Stream!.Cork();
            foreach (Delivery delivery in stored.TakeWhile(_ => _client.IsConnected))
            {
                await delivery.Received.AcknowledgeAsync(cancellationToken);
            }

            await _dialer.Stream.UncorkAsync(cancellationToken);
        }
        catch (Exception error) when (error is MqttCommunicationException or IOException or ObjectDisposedException || !_client.IsConnected)
        {
            // The client reports the end of the connection.
        }

        _replays.Check(stored);
    }

    /// <summary>Waits until the broker has read what was sent.</summary>
    /// <exception cref="MqttCommunicationException">The connection has ended.</exception>
    public Task PingAsync(CancellationToken cancellationToken) => _client.PingAsync(CancellationToken.None).WaitAsync(cancellationToken);

    /// <summary>Returns false if the broker or the link has ended the connection.</summary>
    /// <exception cref="MqttCommunicationException">This server has ended it.</exception>
    public async Task<bool> RespondsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await PingAsync(cancellationToken);
            return true;
        }
        catch (MqttCommunicationException) when (!_isClosing)
        {
            return false;
        }
    }

    /// <summary>Ends the connection, once the broker has read all acknowledgments.</summary>
    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        if (_client.IsConnected)
        {
            await PingAsync(cancellationToken);
            _isClosing = true;
            await _client.DisconnectAsync(new MqttClientDisconnectOptions(), cancellationToken);
        }
    }

    public void Dispose() => _client.Dispose();

    private Task<MqttClientSubscribeResult> SubscribeAsync(
        string filter, int times, MqttQualityOfServiceLevel level, MqttRetainHandling replays, CancellationToken cancellationToken)
    {
        var request = new MqttTopicFilter { Topic = filter, QualityOfServiceLevel = level, RetainHandling = replays };
        var options = new MqttClientSubscribeOptions { TopicFilters = [.. Enumerable.Repeat(request, times)] };
        if (level != MqttQualityOfServiceLevel.AtMostOnce)
        {
            _replays.Subscribing(filter);
            options.SubscriptionIdentifier = HasIdentifiers ? IdentifierOf(filter) : 0;
        }

        return _client.SubscribeAsync(options, CancellationToken.None).WaitAsync(cancellationToken);
    }

    private async Task<MqttClientConnectResult> ConnectAsync(MqttClientOptions options, CancellationToken cancellationToken)
    {
        try
        {
            // MQTTnet applies its timeout only to calls without a token.
            return await _client.ConnectAsync(options, CancellationToken.None).WaitAsync(cancellationToken);
        }
        catch (MqttCommunicationException error) when (_options.Tls is not null && _dialer.Stream is not null && !IsOfRecord(error))
        {
            // A broker that rejects the client's certificate only ends the connection.
            throw new MqttCommunicationException(
                $"{error.GetBaseException().Message.TrimEnd('.')}; check {MqttSettings.TlsAuthority.Key}, and whether the broker needs another "
                + MqttSettings.TlsCertificate.Key);
        }

        static bool IsOfRecord(Exception error) => error.GetBaseException() is UnavailableException;
    }
}
