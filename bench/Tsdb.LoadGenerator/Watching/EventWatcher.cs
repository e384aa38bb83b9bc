using System.Buffers.Text;
using System.Net.Sockets;

namespace Tsdb.LoadGenerator.Watching;

/// <summary>A minimal server-sent events client for one live query. Not thread-safe.</summary>
internal sealed class EventWatcher : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp);

    /// <summary>Requests the stream and reads the response status.</summary>
    /// <exception cref="IOException">The status is not 200.</exception>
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
            throw new IOException($"{stream} returned {System.Text.Encoding.ASCII.GetString(status)}.");
        }
    }

    /// <summary>Reads until canceled, reporting the step timestamp of each complete message that contains series.</summary>
    /// <exception cref="IOException">The stream ended, or a message exceeds 4 KiB.</exception>
    public async Task ReadAsync(Action<long> arrived, CancellationToken stop)
    {
        byte[] buffer = new byte[4 << 10];
        for (int held = 0; ;)
        {
            int count = held < buffer.Length ? await _socket.ReceiveAsync(buffer.AsMemory(held), stop) : 0;
            Span<byte> rest = count > 0 ? buffer.AsSpan(0, held + count) : throw new IOException("The stream ended, or a message exceeds 4 KiB.");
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
