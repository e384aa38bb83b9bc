using System.Net.Sockets;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Tenants;

/// <summary>A kept connection over which requests of any tenant go, one at a time.</summary>
internal sealed class Connection : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly ResponseReader _answers;

    /// <summary>Connects.</summary>
    public Connection(Uri server)
    {
        _socket.Connect(server.Host, server.Port);
        _answers = new ResponseReader(bytes => _socket.Receive(bytes));
    }

    /// <summary>Makes a request; returns the status of its answer.</summary>
    public int Send(RequestHead head, byte[] body)
    {
        byte[] start = new byte[head.MaxBytes];
        _socket.Send([new ArraySegment<byte>(start, 0, head.Write(body.Length, start)), body]);
        return _answers.ReadStatus();
    }

    /// <summary>Makes a request; returns the start of its answer.</summary>
    /// <exception cref="IOException">The status is another.</exception>
    public string Expect(int status, RequestHead head, byte[] body) =>
        Send(head, body) is var answered && answered == status ? _answers.BodyStart : throw new IOException($"{answered}: {_answers.BodyStart}");

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();
}
