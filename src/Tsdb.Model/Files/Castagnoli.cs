using System.Buffers.Binary;
using System.Numerics;

namespace Tsdb.Model.Files;

/// <summary>CRC-32C (Castagnoli, RFC 3720 appendix B.4), the checksum used by all Tsdb and Prometheus file formats.</summary>
/// <remarks>
/// Reflected polynomial 0x82F63B78, initial value and final XOR all ones; the check value of "123456789" is 0xE3069283. The runtime uses the CPU instruction if
/// available, otherwise a table. Thread-safe.
/// </remarks>
internal static class Castagnoli
{
    /// <summary>The checksum of <paramref name="data"/>; 0 for no bytes.</summary>
    public static uint Compute(ReadOnlySpan<byte> data) => Append(0, data);

    /// <summary>
    /// Extends the checksum <paramref name="crc"/> with <paramref name="data"/>. A nonzero initial <paramref name="crc"/> acts as a seed, so that the same
    /// bytes at a different location fail verification.
    /// </summary>
    public static uint Append(uint crc, ReadOnlySpan<byte> data)
    {
        uint state = ~crc;
        while (data.Length >= sizeof(ulong))
        {
            state = BitOperations.Crc32C(state, BinaryPrimitives.ReadUInt64LittleEndian(data));
            data = data[sizeof(ulong)..];
        }

        foreach (byte b in data)
        {
            state = BitOperations.Crc32C(state, b);
        }

        return ~state;
    }
}
