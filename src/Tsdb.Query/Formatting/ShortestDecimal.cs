using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace Tsdb.Query.Formatting;

/// <summary>
/// Finds the shortest, and then closest, decimal that round-trips to a double, using Giulietti's Schubfach algorithm ("The Schubfach way to render doubles",
/// 2020).
/// </summary>
/// <remarks>
/// A double represents the interval of all numbers that round to it. Scaled by a power of ten so that its width is at least 2 and less than 20, the interval
/// contains one or more integers, of which at most one ends in 0. Three 64 × 126-bit products identify these integers, and one product usually suffices.
/// Thread-safe.
/// </remarks>
internal static class ShortestDecimal
{
    private const int MinExponent = -1074; // of the unit in the last place of subnormal numbers
    private const ulong MinNormalDigits = 1UL << 52;
    private const int FirstPower = -292;
    private const int LastPower = 324;

    // 2 × (floor(10^k / 2^r) + 1) as high and low words, for each k starting at FirstPower. r is chosen so that the value before doubling has 126 bits.
    private static readonly (ulong High, ulong Low)[] Powers = MakePowers();

    /// <summary>Finds the decimal <c>digits * 10^exponent</c> of a normal number; the digits may end in zeros.</summary>
    /// <param name="magnitude">Positive, finite and not subnormal.</param>
    /// <param name="exponent">The power of ten.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Find(double magnitude, out int exponent)
    {
        // One product gives the scaled number with 64 fractional bits, which decides all cases except those at the interval's ends.
        ulong bits = BitConverter.DoubleToUInt64Bits(magnitude);
        ulong fractionBits = bits & (MinNormalDigits - 1);
        int power = (int)(bits >> 52) - 1 + MinExponent;
        int tenth = FloorLog10OfPow2(power);
        int shift = power + FloorLog2OfPow10(-tenth) + 2;
        (ulong high, ulong low) = Powers[-tenth - FirstPower];
        ulong factor = (fractionBits | MinNormalDigits) << shift;
        ulong carried = UpperHalf(low, factor);
        ulong fraction = (high * factor) + carried;
        ulong whole = UpperHalf(high, factor) + (fraction < carried ? 1UL : 0);

        // With 60 fractional bits: the distance above a multiple of 10, and the half-width of the rounding interval.
        ulong tens = whole / 10 * 10;
        ulong above = ((whole - tens) << 60) | (fraction >> 4);
        ulong reach = high >> (5 - shift);
        ulong beyondLower = above - reach;
        ulong beyondUpper = (10UL << 60) - above - reach;
        if (fractionBits == 0 || IsNearZero(beyondLower) || IsNearZero(beyondUpper) || IsNearZero(fraction - (1UL << 63)))
        {
            (ulong digits, exponent) = FindExactly(magnitude);
            return digits;
        }

        // The outcome is unpredictable, so select without branching.
        exponent = tenth;
        ulong isLowerIn = above < reach ? 1UL : 0;
        ulong isUpperIn = above + reach > 10UL << 60 ? 1UL : 0;
        return tens + (isUpperIn * 10) + ((whole - tens + (fraction >> 63)) & ((isLowerIn | isUpperIn) - 1));
    }

    // True if the difference is within the truncation error.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsNearZero(ulong difference) => difference + 4 <= 8;

    private static (ulong Digits, int Exponent) FindExactly(double magnitude)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(magnitude);
        ulong digits = (bits & (MinNormalDigits - 1)) | MinNormalDigits;
        int power = (int)(bits >> 52) - 1 + MinExponent; // magnitude = digits * 2^power
        uint isOdd = (uint)digits & 1; // the interval includes its ends only if the significand is even
        bool isIrregular = digits == MinNormalDigits; // below a power of two, the spacing is halved
        int exponent = isIrregular ? FloorLog10OfThreeQuartersPow2(power) : FloorLog10OfPow2(power);
        int shift = power + FloorLog2OfPow10(-exponent) + 2;
        (ulong high, ulong low) = Powers[-exponent - FirstPower];
        ulong middle = digits << 2;
        ulong value = RoundToOdd(high, low, middle << shift);
        ulong lower = RoundToOdd(high, low, (middle - (isIrregular ? 1UL : 2UL)) << shift) + isOdd;
        ulong upper = RoundToOdd(high, low, (middle + 2) << shift) - isOdd;

        ulong below = value >> 2;
        ulong tensBelow = below / 10 * 10;
        bool isTensBelowIn = lower <= tensBelow << 2;
        bool isTensAboveIn = (tensBelow + 10) << 2 <= upper;
        ulong tens = isTensBelowIn ? tensBelow : tensBelow + 10;
        bool isBelowIn = lower <= below << 2;
        bool isAboveIn = (below + 1) << 2 <= upper;
        bool isBelowCloser = (value & 3) + (below & 1) <= 2; // round half to even
        ulong ones = (isBelowIn == isAboveIn ? isBelowCloser : isBelowIn) ? below : below + 1;
        return (isTensBelowIn != isTensAboveIn ? tens : ones, exponent);
    }

    // The high part of the product, with a sticky low bit if nonzero bits were truncated, so that comparisons stay exact.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong RoundToOdd(ulong high, ulong low, ulong factor)
    {
        ulong carried = UpperHalf(low, factor);
        ulong rest = (high * factor) + carried;
        return (UpperHalf(high, factor) + (rest < carried ? 1UL : 0)) | (rest > 1 ? 1UL : 0); // the powers are rounded up, so a remainder of 1 counts as 0
    }

    // Skips the low half, which the general method returns through memory.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong UpperHalf(ulong left, ulong right) =>
        Bmi2.X64.IsSupported ? Bmi2.X64.MultiplyNoFlags(left, right) : Math.BigMul(left, right, out _);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int FloorLog10OfPow2(int exponent) => (int)((exponent * 661_971_961_083L) >> 41);

    private static int FloorLog10OfThreeQuartersPow2(int exponent) => (int)(((exponent * 661_971_961_083L) - 274_743_187_321L) >> 41);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int FloorLog2OfPow10(int exponent) => (int)((exponent * 913_124_641_741L) >> 38);

    private static (ulong High, ulong Low)[] MakePowers()
    {
        var powers = new (ulong High, ulong Low)[LastPower - FirstPower + 1];
        for (int i = 0; i < powers.Length; i++)
        {
            int k = FirstPower + i;
            int r = FloorLog2OfPow10(k) - 125;
            BigInteger ten = BigInteger.Pow(10, Math.Abs(k));
            BigInteger scaled = 2 * (1 + (k >= 0
                ? r >= 0 ? ten >> r : ten << -r
                : (BigInteger.One << -r) / ten));
            powers[i] = ((ulong)(scaled >> 64), (ulong)(scaled & ulong.MaxValue));
        }

        return powers;
    }
}
