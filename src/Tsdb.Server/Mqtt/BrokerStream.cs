using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Files;

namespace Tsdb.Server.Mqtt;

/// <summary>The stream that MQTTnet gets. It saves system calls: MQTTnet reads each packet in three pieces, and writes each acknowledgment alone.</summary>
/// <param name="transport">The socket, with any TLS and WebSocket. This stream owns it.</param>
/// <param name="isVersion5">True for MQTT 5.</param>
internal sealed class BrokerStream(Stream transport, bool isVersion5) : SequentialStream
{
    private readonly PacketReader _reader = new(transport, isVersion5);

    [SuppressMessage("Usage", "CA2213", Justification = "It has no wait handle, and a write may still release it.")]
    private readonly SemaphoreSlim _writing = new(1, 1); // guards _corked and the transport, since pings come from another thread
    private ArrayBufferWriter<byte>? _corked;

    public override bool CanWrite => true;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _reader.ReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            _corked?.Write(buffer.Span);
            await (_corked is null ? transport.WriteAsync(buffer, cancellationToken) : ValueTask.CompletedTask);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Collects all writes until <see cref="UncorkAsync"/>.</summary>
    public async Task CorkAsync(CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        _corked ??= new ArrayBufferWriter<byte>();
        _writing.Release();
    }

    /// <summary>Sends the collected writes.</summary>
    public async Task UncorkAsync(CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            (ReadOnlyMemory<byte> collected, _corked) = (_corked!.WrittenMemory, null);
            await (collected.IsEmpty ? ValueTask.CompletedTask : transport.WriteAsync(collected, cancellationToken));
        }
        finally
        {
            _writing.Release();
        }
    }

    protected override void Dispose(bool disposing)
    {
        transport.Dispose();
        base.Dispose(disposing);
    }
}
