using System.Buffers;

namespace Tsdb.Model.Objects;

/// <summary>The bytes of an object, in pooled memory because parts are large and frequent. The receiver disposes them.</summary>
/// <param name="length">The length in bytes.</param>
internal sealed class StoredBytes(int length) : IDisposable
{
    private byte[]? _buffer = ArrayPool<byte>.Shared.Rent(length);

    /// <summary>The bytes; not to be used any more once this is disposed.</summary>
    public Memory<byte> Memory => _buffer.AsMemory(0, length);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_buffer is { } buffer)
        {
            _buffer = null;
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
