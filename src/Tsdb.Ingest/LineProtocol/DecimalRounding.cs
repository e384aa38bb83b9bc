using System.Numerics;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// Finds the double nearest to a decimal of up to 19 digits: the algorithm of Eisel and Lemire ("Number parsing at a gigabyte per second", 2021). Thread-safe.
/// </summary>
/// <remarks>
/// The digits are multiplied by the upper 64 bits of the power of ten; the lower 64 bits are used only if a carry could affect the result. Several times faster
/// than the .NET parser, which handles numbers of any length.
/// </remarks>
internal static class DecimalRounding
{
    /// <summary>The minimum supported power of ten; the maximum is its negation.</summary>
    public const int MinPower = -40;

    private const int FractionBits = 52;
    private const int MinEvenPower = -27; // 5^27 has 63 bits
    private const ulong Uncertain = (1UL << 9) - 1; // the low product bits, below the significand and 3 extra bits

    // 10^k / 2^n for k from the minimum power, normalized to 128 bits. Entries for k from -27 to -1 are rounded up, so that a product whose exact value is an
    // integer is not underestimated.
    private static readonly (ulong High, ulong Low)[] Powers = MakePowers();

    /// <summary>The double nearest to <c>digits * 10^power</c>, with ties to even.</summary>
    /// <param name="digits">Not 0.</param>
    /// <param name="power">From <see cref="MinPower"/> to its negative.</param>
    public static double Round(ulong digits, int power)
    {
        int zeros = BitOperations.LeadingZeroCount(digits);
        digits <<= zeros;
        (ulong high, ulong low) = Powers[power - MinPower];
        ulong upper = Math.BigMul(digits, high, out ulong lower);
        if ((upper & Uncertain) == Uncertain)
        {
            ulong carried = Math.BigMul(digits, low, out _);
            lower += carried;
            upper += lower < carried ? 1UL : 0;
        }

        int isLong = (int)(upper >> 63);
        int shift = isLong + 64 - FractionBits - 3;
        ulong fraction = upper >> shift; // with one bit more than a double has
        if (lower <= 1 && power is >= -4 and <= 23 && (fraction & 3) == 1 && fraction << shift == upper)
        {
            fraction--; // a tie: round down to even
        }

        // Rounding up may carry into the exponent, which is correct.
        fraction = (fraction + (fraction & 1)) >> 1;
        int exponent = ((217_706 * power) >> 16) + 63 + isLong - zeros + 1023; // 217,706 / 2^16 is the binary logarithm of ten
        return BitConverter.UInt64BitsToDouble(((ulong)(exponent - 1) << FractionBits) + fraction);
    }

    private static (ulong High, ulong Low)[] MakePowers()
    {
        var powers = new (ulong High, ulong Low)[(-2 * MinPower) + 1];
        for (int i = 0; i < powers.Length; i++)
        {
            int power = i + MinPower;
            var five = BigInteger.Pow(5, Math.Abs(power)); // the factor 2^k affects only the exponent
            int bits = (int)five.GetBitLength();
            BigInteger scaled = power < 0 ? ((BigInteger.One << (bits + 127)) / five) + (power >= MinEvenPower ? 1 : 0)
                : bits <= 128 ? five << (128 - bits) : five >> (bits - 128);
            powers[i] = ((ulong)(scaled >> 64), (ulong)(scaled & ulong.MaxValue));
        }

        return powers;
    }
}
