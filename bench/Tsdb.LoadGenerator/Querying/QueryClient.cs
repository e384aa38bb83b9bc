using System.Buffers;
using System.Net.Sockets;
using System.Text;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>Runs queries sequentially over one persistent connection. Not thread-safe.</summary>
internal sealed class QueryClient : IDisposable
{
    private readonly Uri _server;
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly ArrayBufferWriter<byte> _body = new(1 << 20);
    private readonly ResponseReader _responses;

    /// <summary>Connects to the server.</summary>
    /// <param name="server">The base URL. Its path is prepended to each request path.</param>
    public QueryClient(Uri server)
    {
        _server = server;
        _responses = new ResponseReader(destination => _socket.Receive(destination)) { Body = _body };
        _socket.Connect(server.Host, server.Port);
    }

    /// <summary>Whether to ask for gzip. <see cref="ResponseBody"/> is not decompressed.</summary>
    public bool AcceptsGzip { get; init; }

    /// <summary>The last response body, valid until the next query.</summary>
    public ReadOnlyMemory<byte> ResponseBody => _body.WrittenMemory;

    /// <summary>Sends a GET request and reads the whole response.</summary>
    /// <returns>The time from the first byte sent to the last byte received.</returns>
    /// <exception cref="IOException">The connection failed, or the status was not 200.</exception>
    public TimeSpan Get(string pathAndQuery)
    {
        string headers = $"Host: {_server.Authority}\r\n{(AcceptsGzip ? "Accept-Encoding: gzip\r\n" : "")}";
        byte[] request = Encoding.ASCII.GetBytes($"GET {_server.AbsolutePath.TrimEnd('/')}{pathAndQuery} HTTP/1.1\r\n{headers}\r\n");
        _body.ResetWrittenCount();
        long start = TimeProvider.System.GetTimestamp();
        for (int sent = 0; sent < request.Length;)
        {
            sent += _socket.Send(request.AsSpan(sent));
        }

        int status = _responses.ReadStatus();
        TimeSpan elapsed = TimeProvider.System.GetElapsedTime(start);
        return status == 200 ? elapsed : throw new IOException($"The server returned {status}: {_responses.BodyStart}");
    }

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();
}
