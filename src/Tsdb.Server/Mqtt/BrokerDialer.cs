using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MQTTnet.Channel;
using Tsdb.Monitoring.Http;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Opens the connection for MQTTnet, so that TLS is verified as for the server's other clients. Certificates are read for each connection.</summary>
/// <param name="tls">Null for none.</param>
internal sealed class BrokerDialer(TlsConfig? tls) : IMqttClientStreamProvider
{
    /// <summary>The connection, below TLS; null until it is open.</summary>
    public BrokerStream? Stream { get; private set; }

    /// <summary>Is awaited once the connection is open, before anything is sent on it.</summary>
    public Func<Task> OnOpen { private get; set; } = () => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task<Stream> ConnectAsync(EndPoint brokerEndPoint, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(brokerEndPoint, cancellationToken);
            Stream = new BrokerStream(socket);
            Stream opened = tls is null ? Stream : await SecureAsync(Stream, tls, ((DnsEndPoint)brokerEndPoint).Host, cancellationToken);
            await OnOpen();
            return opened;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task<Stream> SecureAsync(Stream plain, TlsConfig tls, string host, CancellationToken cancellationToken)
    {
        string origin = $"{MqttSettings.TlsAuthority.Key}, {MqttSettings.TlsCertificate.Key} or {MqttSettings.TlsKey.Key}";
        SslClientAuthenticationOptions options = new TlsOptions(tls, (Read(tls.Ca), Read(tls.Certificate), Read(tls.Key)), origin).Create();
        options.TargetHost = host;
        var secure = new SslStream(plain);
        await secure.AuthenticateAsClientAsync(options, cancellationToken);
        return secure;
    }

    private static string Read(Credential? pem) => pem?.File is { } path ? File.ReadAllText(path) : "";
}
