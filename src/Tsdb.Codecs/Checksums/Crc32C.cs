using Tsdb.Model.Files;

namespace Tsdb.Codecs.Checksums;

/// <summary>CRC-32C, the checksum used in all files. Delegates to <see cref="Castagnoli"/>. Thread-safe.</summary>
internal static class Crc32C
{
    /// <summary>The checksum of <paramref name="data"/>; 0 for no bytes.</summary>
    public static uint Compute(ReadOnlySpan<byte> data) => Castagnoli.Compute(data);

    /// <summary>
    /// Extends the checksum <paramref name="crc"/> with <paramref name="data"/>. A nonzero initial <paramref name="crc"/> acts as a seed, so that identical
    /// bytes at another location fail verification.
    /// </summary>
    public static uint Append(uint crc, ReadOnlySpan<byte> data) => Castagnoli.Append(crc, data);
}
