using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MQTTnet.Channel;
using Tsdb.Monitoring.Http;

namespace Tsdb.Server.Mqtt;

/// <summary>Opens the connection for MQTTnet, so that TLS is verified as for the server's other clients. Certificates are read for each connection.</summary>
/// <param name="tls">Null for none.</param>
internal sealed class BrokerDialer(TlsConfig? tls) : IMqttClientStreamProvider
{
    /// <inheritdoc/>
    public async Task<Stream> ConnectAsync(EndPoint brokerEndPoint, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(brokerEndPoint, cancellationToken);
            var plain = new ReadAheadStream(socket);
            if (tls is null)
            {
                return plain;
            }

            SslClientAuthenticationOptions options = new TlsOptions(tls, (Read(tls.Ca), Read(tls.Certificate), Read(tls.Key))).Create();
            options.TargetHost = ((DnsEndPoint)brokerEndPoint).Host;
            var secure = new SslStream(plain);
            await secure.AuthenticateAsClientAsync(options, cancellationToken);
            return secure;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static string Read(Credential? pem) => pem?.File is { } path ? File.ReadAllText(path) : "";

    // MQTTnet reads each packet in three pieces. BufferedStream would not allow a write while a read is pending.
    private sealed class ReadAheadStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        private readonly byte[] _buffer = new byte[32 << 10];
        private Memory<byte> _unread;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _unread = _unread.IsEmpty ? _buffer.AsMemory(0, await base.ReadAsync(_buffer, cancellationToken)) : _unread;
            int length = Math.Min(buffer.Length, _unread.Length);
            _unread[..length].CopyTo(buffer);
            _unread = _unread[length..];
            return length;
        }
    }
}
