using System.IO.Compression;
using System.IO.Hashing;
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
    private readonly Crc32 _checksum = new();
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
        _checksum.Append(buffer.Span[..count]);
        if (count > 0 || buffer.IsEmpty)
        {
            return count;
        }

        if (!_source.IsAtEnd)
        {
            throw new InvalidDataException("a member is followed by bytes that are not gzip");
        }

        return !ChecksLength || _source.EndsWith(_checksum.GetCurrentHashAsUInt32() | ((ulong)_decodedBytes << 32))
            ? 0
            : throw new InvalidDataException("it is truncated, or has several members");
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

    // Observes how the compressed bytes end.
    private sealed class Source(Stream compressed) : SequentialStream
    {
        private const int MinMemberBytes = 18; // header and trailer

        private ulong _tail; // the last 8 bytes; in a complete member, its checksum and length
        private long _readBytes;

        public bool IsAtEnd { get; private set; }

        public bool EndsWith(ulong trailer) => _readBytes == 0 || (_readBytes >= MinMemberBytes && _tail == trailer);

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await compressed.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            _readBytes += count;
            IsAtEnd = count == 0 && !buffer.IsEmpty;
            foreach (byte value in buffer.Span[Math.Max(0, count - sizeof(ulong))..count])
            {
                _tail = (_tail >> 8) | ((ulong)value << 56);
            }

            return count;
        }
    }
}
