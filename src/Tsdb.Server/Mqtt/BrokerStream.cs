using System.Buffers;
using System.Net.Sockets;

namespace Tsdb.Server.Mqtt;

/// <summary>Saves system calls: MQTTnet reads each packet in three pieces, and writes each acknowledgment alone.</summary>
/// <remarks><see cref="BufferedStream"/> would not allow a write while a read is pending.</remarks>
internal sealed class BrokerStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private readonly byte[] _buffer = new byte[32 << 10];
    private readonly Lock _gate = new(); // guards _corked, since pings come from another thread
    private Memory<byte> _unread;
    private ArrayBufferWriter<byte>? _corked;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _unread = _unread.IsEmpty ? _buffer.AsMemory(0, await base.ReadAsync(_buffer, cancellationToken)) : _unread;
        int length = Math.Min(buffer.Length, _unread.Length);
        _unread[..length].CopyTo(buffer);
        _unread = _unread[length..];
        return length;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        lock (_gate)
        {
            _corked?.Write(buffer.Span);
            return _corked is null ? base.WriteAsync(buffer, cancellationToken) : ValueTask.CompletedTask;
        }
    }

    /// <summary>Collects all writes until <see cref="UncorkAsync"/>.</summary>
    public void Cork()
    {
        lock (_gate)
        {
            _corked ??= new ArrayBufferWriter<byte>();
        }
    }

    /// <summary>Sends the collected writes. The socket queues later ones behind them.</summary>
    public ValueTask UncorkAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            (ReadOnlyMemory<byte> collected, _corked) = (_corked!.WrittenMemory, null);
            return base.WriteAsync(collected, cancellationToken);
        }
    }
}
