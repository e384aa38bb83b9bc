using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Tsdb.Model.Formatting;

/// <summary>
/// Splits numbers into decimal digits by repeated halving in parallel lanes: one digit per byte, most significant digit in the lowest byte. Adding
/// <see cref="Zeros"/> yields ASCII.
/// </summary>
internal static class DigitBlocks
{
    /// <summary>Eight ASCII '0' characters.</summary>
    public const ulong Zeros = 0x30303030_30303030;

    /// <summary>The exclusive upper bound of 8-digit numbers.</summary>
    public const ulong EightDigitsEnd = 100_000_000;

    /// <summary>The digits of a number below 10^8.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Eight(ulong number)
    {
        ulong fours = Fours(number);
        ulong hundreds = (fours * 10_486 >> 20) & 0x7F_0000007F; // by 100, for numbers below 10,000
        ulong twos = hundreds | (fours - (hundreds * 100) << 16);
        ulong tens = (twos * 103 >> 10) & 0x000F000F_000F000F; // by 10, for numbers below 100
        return tens | (twos - (tens * 10) << 8);
    }

    /// <summary>The digits of two numbers below 10^8, concatenated.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Sixteen(ulong first, ulong second)
    {
        // Same as for one number, but a single multiplication both computes each remainder and shifts it next to its quotient.
        Vector128<uint> fours = Vector128.Create(Fours(first), Fours(second)).AsUInt32();
        Vector128<uint> hundreds = (fours * 10_486) >> 20;
        Vector128<ushort> twos = ((fours << 16) - (hundreds * ((100 << 16) - 1))).AsUInt16();
        Vector128<ushort> tens = (twos * 103) >> 10;
        return ((twos << 8) - (tens * ((10 << 8) - 1))).AsByte();
    }

    // Packs the upper 4 digits into the low 32 bits and the lower 4 digits into the high 32 bits.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Fours(ulong number)
    {
        ulong upper = number * 109_951_163 >> 40; // by 10,000, for numbers below 10^8
        return upper | (number - (upper * 10_000) << 32);
    }
}
