using Snappier;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Encodes and decodes the Snappy block format, which starts with the decoded length. Stateless.</summary>
/// <remarks>Source: https://github.com/google/snappy/blob/main/format_description.txt.</remarks>
public static class SnappyBlock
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
        try
        {
            int length = Snappy.Decompress(block, destination);
            if (length == destination.Length)
            {
                return;
            }
        }
        catch (Exception error) when (error is InvalidDataException or ArgumentException)
        {
            throw new MalformedMessageException($"The Snappy block is corrupt: {error.Message}");
        }

        throw new MalformedMessageException("The Snappy block is corrupt: it decodes to fewer bytes than it declares.");
    }
}
