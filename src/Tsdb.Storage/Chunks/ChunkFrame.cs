using System.Buffers.Binary;
using Tsdb.Codecs;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Chunks;

/// <summary>
/// A chunk's bytes in <c>chunks.dat</c>: codec u8, payload, start timestamps if any, CRC-32C of all of these u32. Part of the file formats.
/// </summary>
/// <remarks>Frames are contiguous, ordered by series and then by time.</remarks>
internal static class ChunkFrame
{
    /// <summary>Bytes before the payload.</summary>
    public const int HeaderBytes = 1;

    /// <summary>Bytes of a frame that are not payload.</summary>
    public const int OverheadBytes = HeaderBytes + sizeof(uint);

    /// <summary>The checksum of a frame, given its parts.</summary>
    public static uint ChecksumOf(ChunkCodec codec, ReadOnlySpan<byte> payload) => Castagnoli.Append(Castagnoli.Compute([(byte)codec]), payload);

    /// <summary>Returns true if a frame's checksum is valid and its codec matches the index.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> frame, ChunkCodec codec) => frame[0] == (byte)codec && IsIntact(frame);

    /// <summary>Returns true if a frame's checksum is valid.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> frame)
    {
        ReadOnlySpan<byte> content = frame[..^sizeof(uint)];
        return Castagnoli.Compute(content) == BinaryPrimitives.ReadUInt32LittleEndian(frame[content.Length..]);
    }
}
