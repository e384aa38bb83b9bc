using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Authentication;
using MQTTnet.Channel;
using MQTTnet.Exceptions;
using Tsdb.Monitoring.Http;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Opens the connection for MQTTnet, so that TLS is verified as for the server's other clients. Certificates are read for each connection.</summary>
internal sealed class BrokerDialer(MqttOptions options) : IMqttClientStreamProvider
{
    /// <summary>Null until the connection is ready for the first MQTT packet.</summary>
    public BrokerStream? Stream { get; private set; }

    /// <inheritdoc/>
    public async Task<Stream> ConnectAsync(EndPoint brokerEndPoint, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(brokerEndPoint, cancellationToken);
            Stream transport = new NetworkStream(socket, ownsSocket: true);
            transport = options.Tls is { } tls ? await SecureAsync(transport, tls, cancellationToken) : transport;
            transport = options.WebSocketPath is { } path ? await UpgradeAsync(transport, path, cancellationToken) : transport;
            return Stream = new BrokerStream(transport, options.IsVersion5);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static string Read(Credential? pem) => pem?.File is { } path ? File.ReadAllText(path) : "";

    private async Task<Stream> SecureAsync(Stream plain, TlsConfig tls, CancellationToken cancellationToken)
    {
        string origin = $"{MqttSettings.TlsAuthority.Key}, {MqttSettings.TlsCertificate.Key} or {MqttSettings.TlsKey.Key}";
        SslClientAuthenticationOptions client = new TlsOptions(tls, (Read(tls.Ca), Read(tls.Certificate), Read(tls.Key)), origin).Create();
        client.TargetHost ??= options.Broker.Host;
        var secure = new SslStream(plain);
        try
        {
            await secure.AuthenticateAsClientAsync(client, cancellationToken);
            return secure;
        }
        catch (Exception error) when (error is AuthenticationException or IOException)
        {
            throw new MqttCommunicationException(
                $"{error.GetBaseException().Message.TrimEnd('.')}; check that the port has TLS, and {MqttSettings.TlsAuthority.Key}, "
                + $"{MqttSettings.TlsServerName.Key} and {MqttSettings.TlsCertificate.Key}");
        }
    }

    // The request goes over the open connection, which has any TLS already. Its scheme is therefore ws, also for a broker with wss.
    private async Task<Stream> UpgradeAsync(Stream open, string path, CancellationToken cancellationToken)
    {
        using var http = new HttpMessageInvoker(new SocketsHttpHandler { ConnectCallback = (_, _) => new(open), UseProxy = false, AllowAutoRedirect = false });
        var webSocket = new ClientWebSocket { Options = { KeepAliveInterval = TimeSpan.Zero } }; // MQTT has its own pings
        webSocket.Options.AddSubProtocol("mqtt");
        try
        {
            string host = options.Tls?.ServerName ?? options.Broker.Host;
            bool hasDefaultPort = options.Broker.Port == (options.Tls is null ? 80 : 443);
            await webSocket.ConnectAsync(new UriBuilder("ws", host, hasDefaultPort ? -1 : options.Broker.Port, path).Uri, http, cancellationToken);
            return WebSocketStream.Create(webSocket, WebSocketMessageType.Binary, closeTimeout: TimeSpan.Zero);
        }
        catch (WebSocketException error)
        {
            webSocket.Dispose();
            throw new MqttCommunicationException(
                $"no WebSocket ({error.Message.TrimEnd('.')}); check that the scheme suits the port, and the URL's path, which is often /mqtt");
        }
    }
}
