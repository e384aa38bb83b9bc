using System.Buffers;
using Snappier;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Encodes and decodes the Snappy block format, which starts with the decoded length. Stateless.</summary>
/// <remarks>Source: https://github.com/google/snappy/blob/main/format_description.txt.</remarks>
internal static class SnappyBlock
{
    /// <summary>A 64-byte copy takes 3 bytes, which bounds the expansion ratio.</summary>
    private const int MaxRatio = 22;

    /// <summary>Returns the maximum block size for a message of the given length.</summary>
    public static long MaxBlockBytes(long decodedBytes) => 32 + decodedBytes + (decodedBytes / 6);

    /// <summary>Reads a block's declared decoded length, without decoding it.</summary>
    /// <returns>The length in bytes. The caller must check it against its limit before allocating.</returns>
    /// <exception cref="MalformedMessageException">The length is invalid, or impossible for a block of this size.</exception>
    public static long ReadDecodedLength(ReadOnlySpan<byte> block)
    {
        var reader = new ProtobufReader(block); // the same varint
        if (!reader.TryReadVarint(out ulong length) || length > uint.MaxValue)
        {
            throw new MalformedMessageException("The body is not in Snappy block format: invalid length prefix.");
        }

        return length <= (ulong)block.Length * MaxRatio
            ? (long)length
            : throw new MalformedMessageException(
                $"The body is not in Snappy block format: {block.Length} bytes cannot decode to the {length} bytes it declares.");
    }

    /// <summary>Encodes bytes as a block.</summary>
    public static byte[] Encode(ReadOnlySpan<byte> bytes) => Snappy.CompressToArray(bytes);

    /// <summary>Decodes a block.</summary>
    /// <param name="block">The block.</param>
    /// <param name="destination">A buffer of the length returned by <see cref="ReadDecodedLength"/>.</param>
    /// <exception cref="MalformedMessageException">The block is corrupt.</exception>
    public static void Decode(ReadOnlySpan<byte> block, Span<byte> destination)
    {
        byte[] decoded = new byte[destination.Length];
        DecodeInto(block.ToArray(), decoded);
        decoded.CopyTo(destination);
    }

    /// <summary>Like <see cref="Decode"/>, without an intermediate buffer.</summary>
    internal static void DecodeInto(ReadOnlyMemory<byte> block, Memory<byte> destination)
    {
        // Snappier does not read beyond a declared length of 0, whose varint ends with the first zero byte.
        if (ReadDecodedLength(block.Span) != destination.Length || (destination.IsEmpty && block.Span.IndexOf((byte)0) != block.Length - 1))
        {
            throw new MalformedMessageException($"The Snappy block is corrupt: it does not decode to {destination.Length} bytes.");
        }

        try
        {
            Snappy.Decompress(new ReadOnlySequence<byte>(block), new ExactWriter(destination));
        }
        catch (Exception error) when (error is InvalidDataException or ArgumentException)
        {
            throw new MalformedMessageException($"The Snappy block is corrupt: {error.Message}");
        }
    }

    // Snappier requests the declared length once, and accepts any block that fits the buffer. A longer buffer would hide excess data.
    private sealed class ExactWriter(Memory<byte> destination) : IBufferWriter<byte>
    {
        public void Advance(int count) => destination = destination[count..];

        public Memory<byte> GetMemory(int sizeHint = 0) => destination;

        public Span<byte> GetSpan(int sizeHint = 0) => destination.Span;
    }
}
