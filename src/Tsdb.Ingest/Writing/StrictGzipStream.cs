using System.Buffers.Binary;
using System.IO.Compression;
using Tsdb.Model.Files;

namespace Tsdb.Ingest.Writing;

/// <summary>Decompresses gzip, and throws <see cref="InvalidDataException"/> unless all input is intact. Supports only asynchronous reads.</summary>
/// <remarks>
/// The runtime stops silently at a member with a damaged header, and blames the compression method for other damage. It detects truncation only with a
/// process-wide switch, which the server sets, but a library must leave to its application.
/// </remarks>
internal sealed class StrictGzipStream : SequentialStream
{
    private static readonly bool RuntimeIsStrict = AppContext.TryGetSwitch("System.IO.Compression.UseStrictValidation", out bool isOn) && isOn;

    private readonly Source _source;
    private readonly GZipStream _decoder;
    private uint _decodedBytes; // modulo 2^32, as in the trailer (RFC 1952)

    /// <summary>Wraps a stream, which it leaves open.</summary>
    public StrictGzipStream(Stream compressed)
    {
        _source = new Source(compressed);
        _decoder = new GZipStream(_source, CompressionMode.Decompress);
    }

    /// <summary>Whether truncation is detected by the length in the trailer, which allows only one member.</summary>
    public bool ChecksLength { get; init; } = !RuntimeIsStrict;

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count;
        try
        {
            count = await _decoder.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException(_source.IsAtEnd ? "it is truncated" : "it has an invalid header, block or checksum", error);
        }

        _decodedBytes += (uint)count;
        return count > 0 || buffer.IsEmpty ? count
            : !_source.IsAtEnd ? throw new InvalidDataException("a member is followed by bytes that are not gzip")
            : ChecksLength && !_source.EndsWith(_decodedBytes) ? throw new InvalidDataException("it is truncated, or has several members")
            : 0;
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _decoder.Dispose();
            _source.Dispose();
        }

        base.Dispose(disposing);
    }

    // Remembers the last 4 bytes, which in a complete member are its decoded length.
    private sealed class Source(Stream compressed) : SequentialStream
    {
        private const int MinMemberBytes = 18; // header and trailer

        private uint _tail;
        private long _readBytes;

        public bool IsAtEnd { get; private set; }

        public bool EndsWith(uint length) => _readBytes == 0 || (_readBytes >= MinMemberBytes && BinaryPrimitives.ReverseEndianness(_tail) == length);

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await compressed.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            _readBytes += count;
            IsAtEnd = count == 0 && !buffer.IsEmpty;
            foreach (byte value in buffer.Span[Math.Max(0, count - sizeof(uint))..count])
            {
                _tail = (_tail << 8) | value;
            }

            return count;
        }
    }
}
