using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Server.Transport.Requests;

#pragma warning disable CA1001 // the buffer of an unsent response is left to the garbage collector
namespace Tsdb.Server.Json;

/// <summary>Buffers the start of a response so that an error can still replace it: bytes written to the pipe cannot be withdrawn. Not thread-safe.</summary>
/// <param name="pipe">The response pipe.</param>
internal sealed class ResponseBuffer(PipeWriter pipe) : IBufferWriter<byte>
{
    private const int InitialBytes = 16 << 10;
    private const int MaxBytes = 1 << 20; // beyond it, copying would cost more than a clear error is worth

    private PooledBytes? _held = new(InitialBytes);

    /// <inheritdoc/>
    public void Advance(int count)
    {
        if (_held is null)
        {
            pipe.Advance(count);
            return;
        }

        _held.Advance(count);
        if (_held.Length > MaxBytes)
        {
            StopBuffering();
        }
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => _held?.GetMemory(sizeHint) ?? pipe.GetMemory(sizeHint);

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Moves the buffered bytes to the pipe and stops buffering.</summary>
    public void StopBuffering()
    {
        if (_held is { } held)
        {
            _held = null;
            pipe.Write(held.Memory.Span);
            held.Dispose();
        }
    }
}
