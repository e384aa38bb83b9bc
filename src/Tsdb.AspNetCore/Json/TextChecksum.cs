using System.IO.Hashing;

namespace Tsdb.AspNetCore.Json;

/// <summary>The CRC-32 and the length of a text, as gzip stores them. Those of two texts give those of their concatenation.</summary>
/// <remarks>A CRC is a polynomial remainder with x^0 in the top bit. Appending n bytes multiplies it by x^(8n), and adds the CRC of these bytes.</remarks>
/// <param name="Crc">The CRC-32.</param>
/// <param name="Length">The length, which wraps around.</param>
/// <param name="Factor">x^(8n) for the length n.</param>
internal readonly record struct TextChecksum(uint Crc, uint Length, uint Factor)
{
    private const uint Polynomial = 0xEDB8_8320;
    private const uint One = 1u << 31;

    private static readonly uint[] Factors = FactorsOfPowersOfTwo();

    public static TextChecksum Of(ReadOnlySpan<byte> text)
    {
        uint factor = One;
        for (uint bits = (uint)text.Length; bits != 0; bits &= bits - 1)
        {
            factor = Multiply(factor, Factors[uint.TrailingZeroCount(bits)]);
        }

        return new TextChecksum(Crc32.HashToUInt32(text), (uint)text.Length, factor);
    }

    /// <summary>Extends the CRC-32 and the length of a preceding text by this one.</summary>
    public (uint Crc, uint Length) After((uint Crc, uint Length) before) => (Multiply(before.Crc, Factor) ^ Crc, before.Length + Length);

    private static uint Multiply(uint left, uint right)
    {
        uint product = 0;
        for (; left != 0; left <<= 1)
        {
            product ^= right & (uint)((int)left >> 31);
            right = (right >> 1) ^ (Polynomial & (uint)-(int)(right & 1));
        }

        return product;
    }

    private static uint[] FactorsOfPowersOfTwo()
    {
        uint[] factors = new uint[31];
        for (int i = 0; i < factors.Length; i++)
        {
            factors[i] = i == 0 ? One >> 8 : Multiply(factors[i - 1], factors[i - 1]);
        }

        return factors;
    }
}
