using K4os.Compression.LZ4;

namespace Tsdb.Codecs.Compression;

/// <summary>The LZ4 block format (github.com/lz4/lz4, doc/lz4_Block_format.md), fast level. The caller stores the lengths.</summary>
/// <remarks>Thread-safe. Allocates nothing on the managed heap per call.</remarks>
internal static class Lz4Block
{
    /// <summary>
    /// Compresses <paramref name="source"/> into <paramref name="destination"/>, which must not overlap it. Returns the compressed length, always
    /// less than the source's; 0 when the block would not fit or not shrink, and the caller keeps the bytes as they are.
    /// </summary>
    public static int Compress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        // A useful block is at least 1 byte smaller than the source, so stop the encoder there.
        int limitBytes = Math.Min(destination.Length, source.Length - 1);
        if (limitBytes <= 0)
        {
            return 0;
        }

        int lengthBytes = LZ4Codec.Encode(source, destination[..limitBytes], LZ4Level.L00_FAST);
        return Math.Max(lengthBytes, 0);
    }

    /// <summary>
    /// Decompresses a whole block into <paramref name="destination"/>, which must have the uncompressed length. Returns false, leaving the destination
    /// undefined, if the block is invalid or has another length. Never throws on invalid input or accesses memory outside the spans.
    /// </summary>
    public static bool TryDecompress(ReadOnlySpan<byte> source, Span<byte> destination) =>
        !source.IsEmpty && !destination.IsEmpty && LZ4Codec.Decode(source, destination) == destination.Length;
}
