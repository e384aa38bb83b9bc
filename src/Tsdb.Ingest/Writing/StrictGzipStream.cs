using System.Buffers.Binary;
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

        bool hasRest = !_source.IsAtEnd;
        while (!_source.IsAtEnd)
        {
            _ = await _source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        }

        return (hasRest || ChecksLength) && !_source.EndsWith(_checksum.GetCurrentHashAsUInt32() | ((ulong)_decodedBytes << 32), isPadded: hasRest)
            ? throw new InvalidDataException(hasRest ? "a member is followed by bytes that are not gzip" : "it is truncated, or has several members")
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

    // Remembers the last 8 bytes before any padding, which tapes and shell commands append. In a complete member they are its checksum and length.
    private sealed class Source(Stream compressed) : SequentialStream
    {
        private const int MinMemberBytes = 18; // header and trailer

        private ulong _tail;
        private ulong _tailBeforePadding;
        private long _paddingBytes;
        private long _readBytes;

        public bool IsAtEnd { get; private set; }

        private static ReadOnlySpan<byte> Padding => "\0\r\n"u8;

        // The end of a trailer can look like padding.
        public bool EndsWith(ulong trailer, bool isPadded)
        {
            (byte[] expected, byte[] tail) = (new byte[sizeof(ulong)], new byte[sizeof(ulong)]);
            BinaryPrimitives.WriteUInt64LittleEndian(expected, trailer);
            BinaryPrimitives.WriteUInt64BigEndian(tail, _tailBeforePadding);
            ReadOnlySpan<byte> significant = expected.AsSpan().TrimEnd(Padding);
            long bytesAfter = significant.Length + _paddingBytes - sizeof(ulong);
            return _readBytes == 0 || (_readBytes >= MinMemberBytes && tail.EndsWith(significant) && bytesAfter >= (isPadded ? 1 : 0));
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await compressed.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            _readBytes += count;
            IsAtEnd = count == 0 && !buffer.IsEmpty;
            int end = buffer.Span[..count].LastIndexOfAnyExcept(Padding) + 1;
            if (end > 0)
            {
                (_tailBeforePadding, _paddingBytes) = (Shift(_tail, buffer.Span[..end]), 0);
            }

            _paddingBytes += count - end;
            _tail = Shift(_tail, buffer.Span[..count]);
            return count;
        }

        private static ulong Shift(ulong tail, ReadOnlySpan<byte> bytes)
        {
            foreach (byte value in bytes[Math.Max(0, bytes.Length - sizeof(ulong))..])
            {
                tail = (tail << 8) | value;
            }

            return tail;
        }
    }
}
