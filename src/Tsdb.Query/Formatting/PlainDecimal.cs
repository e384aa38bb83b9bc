using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Tsdb.Model.Formatting;

namespace Tsdb.Query.Formatting;

/// <summary>Formats typical long decimals, such as <c>0.18333333333333332</c> or <c>1234.5678901234567</c>, 16 digits at a time.</summary>
internal static class PlainDecimal
{
    /// <summary>The minimum input of <see cref="Write"/>.</summary>
    public const double Min = 1e-6;

    /// <summary>The exclusive maximum input of <see cref="Write"/>. All larger doubles are integers.</summary>
    public const double End = 4503599627370496; // 2^52

    private const int BlockDigits = 16;

    /// <summary>Writes the shortest decimal that round-trips.</summary>
    /// <param name="magnitude">A non-integer from <see cref="Min"/> to <see cref="End"/>.</param>
    /// <param name="text">At least 26 bytes, all of which may be overwritten.</param>
    /// <returns>The length of the text.</returns>
    public static int Write(double magnitude, Span<byte> text)
    {
        // There are 16 or 17 digits, possibly with trailing zeros: a leading digit that may be 0, and a block of 16.
        ulong digits = ShortestDecimal.Find(magnitude, out int exponent);
        (ulong upper, ulong lower) = Math.DivRem(digits, DigitBlocks.EightDigitsEnd);
        (ulong first, upper) = Math.DivRem(upper, DigitBlocks.EightDigitsEnd);
        Vector128<byte> block = DigitBlocks.Sixteen(upper, lower);
        uint zeros = Vector128.Equals(block, Vector128<byte>.Zero).ExtractMostSignificantBits();
        int length = 32 - BitOperations.LeadingZeroCount(zeros ^ 0xFFFF); // up to the last digit that is not zero
        int whole = BlockDigits + exponent; // digits of the block before the decimal point
        block |= Vector128.Create((byte)'0');
        int firstLength = first != 0 ? 1 : 0; // always written: half of all numbers have it, so a branch would mispredict
        if (magnitude < 1)
        {
            "0.000000"u8.CopyTo(text);
            int start = 2 - whole;
            text[start - firstLength] = (byte)('0' + first);
            block.CopyTo(text[start..]);
            return start + length;
        }

        text[0] = (byte)('0' + first);
        WriteWithPoint(block, whole, text[firstLength..]);
        return firstLength + 1 + length;
    }

    // Writes 17 bytes: the digits, with the decimal point after at most 15 of them.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void WriteWithPoint(Vector128<byte> digits, int before, Span<byte> text)
    {
        digits.CopyTo(text[1..]);
        Vector128<byte> indexes = Vector128.Create((byte)0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
        Vector128<byte> moved = Vector128.Shuffle(digits, Vector128.Create((byte)0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14));
        var point = Vector128.Create((byte)before);
        Vector128<byte> behind = Vector128.ConditionalSelect(Vector128.Equals(indexes, point), Vector128.Create((byte)'.'), moved);
        Vector128.ConditionalSelect(Vector128.LessThan(indexes.AsSByte(), point.AsSByte()).AsByte(), digits, behind).CopyTo(text);
    }
}
