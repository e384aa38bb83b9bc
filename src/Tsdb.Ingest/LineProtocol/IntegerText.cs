using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Reads decimal digits, with exact range checks.</summary>
internal static class IntegerText
{
    private const ulong Zeros = 0x3030303030303030;

    private static ReadOnlySpan<uint> PowersOfTen => [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000];

    /// <summary>Reads a run that must be digits only.</summary>
    /// <returns><see cref="LineFault.BadInteger"/> for other bytes or none, <see cref="LineFault.NumberOutOfRange"/> beyond 64 bits.</returns>
    public static LineFault Parse(ReadOnlySpan<byte> digits, out ulong value)
    {
        value = 0;
        if (digits.IsEmpty || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        {
            return LineFault.BadInteger;
        }

        foreach (byte digit in digits.TrimStart((byte)'0'))
        {
            ulong next = unchecked((value * 10) + (ulong)(digit - '0'));
            if (value > ulong.MaxValue / 10 || next < value * 10)
            {
                return LineFault.NumberOutOfRange;
            }

            value = next;
        }

        return LineFault.None;
    }

    /// <summary>Consumes the digits at an offset, accumulating them onto <paramref name="digits"/>.</summary>
    /// <returns>The value so far. Wraps around on long runs: use it only where the count of digits shows that it did not.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong TakeDigits(ReadOnlySpan<byte> text, ref int at, ulong digits)
    {
        int i = at;
        while ((uint)i < (uint)text.Length)
        {
            uint digit = text[i] - (uint)'0';
            if (digit > 9)
            {
                break;
            }

            digits = unchecked((digits * 10) + digit);
            i++;
        }

        at = i;
        return digits;
    }

    /// <summary>Like <see cref="TakeDigits"/>, optimized for runs longer than 8 digits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong TakeManyDigits(ReadOnlySpan<byte> text, ref int at, ulong digits)
    {
        int i = at;
        while (text.Length - i >= 8)
        {
            // The digit count of the last word varies between numbers, so avoid branching on it.
            ulong word = BinaryPrimitives.ReadUInt64LittleEndian(text[i..]) ^ Zeros;
            int count = BitOperations.TrailingZeroCount(OtherThanDigits(word)) / 8;
            digits = unchecked((digits * PowersOfTen[count]) + ValueOf(word << (4 * (8 - count)) << (4 * (8 - count))));
            if (count < 8)
            {
                at = i + count;
                return digits;
            }

            i += 8;
        }

        at = i;
        return TakeDigits(text, ref at, digits);
    }

    /// <summary>Reads eight digits at once.</summary>
    /// <param name="text">At least eight bytes.</param>
    /// <param name="value">Their value, 0 to 99,999,999.</param>
    /// <returns>False if any of the 8 bytes is not a digit.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryParseEight(ReadOnlySpan<byte> text, out uint value)
    {
        ulong word = BinaryPrimitives.ReadUInt64LittleEndian(text) ^ Zeros;
        bool areDigits = OtherThanDigits(word) == 0;
        value = areDigits ? ValueOf(word) : 0;
        return areDigits;
    }

    // Sets bits in the first byte greater than 9, and in no earlier byte: a digit's high nibble is 0, and stays 0 after adding 6.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong OtherThanDigits(ulong word) => (word | unchecked(word + 0x0606060606060606)) & 0xF0F0F0F0F0F0F0F0;

    // Converts 8 digits, one per byte. Adjacent digits are combined in pairs, which 2 multiplications weight and sum (Lemire, "Number parsing at a gigabyte per
    // second", 2021).
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint ValueOf(ulong word)
    {
        const ulong Pairs = 0x000000FF000000FF;
        word = unchecked((word * 10) + (word >> 8));
        return (uint)(unchecked(((word & Pairs) * 0x000F424000000064) + (((word >> 16) & Pairs) * 0x0000271000000001)) >> 32);
    }
}
