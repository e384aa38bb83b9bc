using System.Buffers.Text;
using System.Net.Sockets;

namespace Tsdb.LoadGenerator.Watching;

/// <summary>One connection that watches a live query as server-sent events, with as little work as possible. Not thread-safe.</summary>
internal sealed class EventWatcher : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp);

    /// <summary>Asks for the stream, and reads as far as its status.</summary>
    /// <exception cref="IOException">The server refuses.</exception>
    public async Task OpenAsync(Uri stream, CancellationToken cancellationToken)
    {
        await _socket.ConnectAsync(stream.IdnHost, stream.Port, cancellationToken);
        await using var connection = new NetworkStream(_socket);
        string request = $"GET {stream.PathAndQuery} HTTP/1.1\r\nHost: {stream.Authority}\r\n\r\n";
        await connection.WriteAsync(System.Text.Encoding.ASCII.GetBytes(request), cancellationToken);
        byte[] status = new byte["HTTP/1.1 200".Length];
        await connection.ReadExactlyAsync(status, cancellationToken);
        if (!status.AsSpan().EndsWith("200"u8))
        {
            throw new IOException($"{stream} is answered with {System.Text.Encoding.ASCII.GetString(status)}.");
        }
    }

    /// <summary>Reads until it is stopped, and tells the step of each message that has arrived whole and holds series.</summary>
    /// <exception cref="IOException">The stream ends, or a message has more than 4 KiB.</exception>
    public async Task ReadAsync(Action<long> arrived, CancellationToken stop)
    {
        byte[] buffer = new byte[4 << 10];
        for (int held = 0; ;)
        {
            int count = held < buffer.Length ? await _socket.ReceiveAsync(buffer.AsMemory(held), stop) : 0;
            Span<byte> rest = count > 0 ? buffer.AsSpan(0, held + count) : throw new IOException("A stream has ended, or its messages are too large.");
            for (int end; (end = rest.IndexOf("\n\n"u8)) >= 0; rest = rest[(end + 2)..])
            {
                Span<byte> message = rest[..end];
                if (message.IndexOf("\"metric\""u8) >= 0 && Utf8Parser.TryParse(message[(message.IndexOf("id: "u8) + 4)..], out long stepMs, out _))
                {
                    arrived(stepMs);
                }
            }

            rest.CopyTo(buffer);
            held = rest.Length;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();
}
