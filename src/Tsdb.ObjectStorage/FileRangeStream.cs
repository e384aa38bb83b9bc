using Tsdb.Model.Files;

namespace Tsdb.ObjectStorage;

/// <summary>Reads a range of a file sequentially. Not thread-safe.</summary>
/// <param name="file">The file, owned from now on.</param>
/// <param name="offsetBytes">The start of the range.</param>
/// <param name="lengthBytes">Its length.</param>
internal sealed class FileRangeStream(IReadableFile file, long offsetBytes, int lengthBytes) : SequentialStream
{
    private int _readBytes;

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        int read = file.Read(offsetBytes + _readBytes, buffer[..Math.Min(buffer.Length, lengthBytes - _readBytes)]);
        _readBytes += read;
        return read;
    }

    // Blocks the caller's thread, as the rest of the store does. The base class would block a pool thread.
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => new(Read(buffer.Span));

    public override void Flush() => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            file.Dispose();
        }

        base.Dispose(disposing);
    }
}
