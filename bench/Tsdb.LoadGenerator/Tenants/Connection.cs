using System.Net.Sockets;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Tenants;

/// <summary>A persistent connection that sends one request at a time, for any tenant.</summary>
internal sealed class Connection : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly ResponseReader _responses;

    public Connection(Uri server)
    {
        _socket.Connect(server.Host, server.Port);
        _responses = new ResponseReader(bytes => _socket.Receive(bytes));
    }

    /// <summary>Sends a request and returns the response status.</summary>
    public int Send(RequestHead head, byte[] body)
    {
        byte[] start = new byte[head.MaxBytes];
        _socket.Send([new ArraySegment<byte>(start, 0, head.Write(body.Length, start)), body]);
        return _responses.ReadStatus();
    }

    /// <summary>Sends a request and returns the start of the response body.</summary>
    /// <exception cref="IOException">The status is not the expected one.</exception>
    public string Expect(int status, RequestHead head, byte[] body) =>
        Send(head, body) is var actual && actual == status ? _responses.BodyStart : throw new IOException($"{actual}: {_responses.BodyStart}");

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();
}
