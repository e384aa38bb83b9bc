using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Tsdb.Model.Formatting;

/// <summary>Formats integers 8 digits at a time. The runtime takes 2 at a time, which made the digits the largest cost of a client's write.</summary>
internal static class DecimalDigits
{
    private const int GroupDigits = 8;

    /// <summary>Writes a number and returns its length. Overwrites at least 8 bytes.</summary>
    public static int Format(ulong number, Span<byte> text)
    {
        if (number < DigitBlocks.EightDigitsEnd)
        {
            return FormatFirst(number, text);
        }

        (ulong upper, ulong last) = Math.DivRem(number, DigitBlocks.EightDigitsEnd);
        (ulong first, ulong middle) = Math.DivRem(upper, DigitBlocks.EightDigitsEnd);
        int length = first == 0 ? FormatFirst(middle, text) : Append(middle, text, FormatFirst(first, text));
        return Append(last, text, length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int FormatFirst(ulong group, Span<byte> text)
    {
        ulong digits = DigitBlocks.Eight(group);
        int zeros = BitOperations.TrailingZeroCount(digits | (1UL << 56)) >> 3; // the last digit stays, also if it is 0
        BinaryPrimitives.WriteUInt64LittleEndian(text, (digits | DigitBlocks.Zeros) >> (8 * zeros));
        return GroupDigits - zeros;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Append(ulong group, Span<byte> text, int length)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(text[length..], DigitBlocks.Eight(group) | DigitBlocks.Zeros);
        return length + GroupDigits;
    }
}
