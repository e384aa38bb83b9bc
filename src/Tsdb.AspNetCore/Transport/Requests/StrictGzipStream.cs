using System.Buffers.Binary;
using System.IO.Compression;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Decompresses a gzip body of one member, and fails if it is truncated. Supports only asynchronous reads.</summary>
/// <remarks>The runtime detects truncation only with a process-wide switch, which the server sets, but a library must leave to its application.</remarks>
internal sealed class StrictGzipStream : GZipStream
{
    private static readonly bool RuntimeIsStrict = AppContext.TryGetSwitch("System.IO.Compression.UseStrictValidation", out bool isOn) && isOn;

    private readonly Source _source;
    private uint _decodedBytes; // modulo 2^32, as in the trailer (RFC 1952)

    /// <summary>Wraps a body.</summary>
    public StrictGzipStream(Stream body)
        : this(new Source(body))
    {
    }

    private StrictGzipStream(Source source)
        : base(source, CompressionMode.Decompress) => _source = source;

    /// <summary>Returns a decoder that fails on a truncated body.</summary>
    public static Stream Open(Stream body) => RuntimeIsStrict ? new GZipStream(body, CompressionMode.Decompress) : new StrictGzipStream(body);

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = await base.ReadAsync(buffer, cancellationToken);
        _decodedBytes += (uint)count;
        return count > 0 || buffer.IsEmpty || _source.EndsWith(_decodedBytes)
            ? count
            : throw new InvalidDataException("It is truncated, or has several members.");
    }

    // Remembers the last 4 bytes, which in a complete member are its decoded length.
    private sealed class Source(Stream body) : DecoderStream(body, "gzip")
    {
        private const int MinMemberBytes = 18; // header and trailer

        private uint _tail;
        private long _readBytes;

        public bool EndsWith(uint length) => _readBytes == 0 || (_readBytes >= MinMemberBytes && BinaryPrimitives.ReverseEndianness(_tail) == length);

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await base.ReadAsync(buffer, cancellationToken);
            _readBytes += count;
            foreach (byte value in buffer.Span[Math.Max(0, count - sizeof(uint))..count])
            {
                _tail = (_tail << 8) | value;
            }

            return count;
        }
    }
}
