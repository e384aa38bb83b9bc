using System.Numerics;
using System.Runtime.CompilerServices;

namespace Tsdb.Codecs.Bits;

/// <summary>Integers in 1 to 10 bytes: 7 bits per byte, least significant first, the high bit set on every byte but the last (LEB128).</summary>
/// <remarks>
/// Reads accept padded forms (<c>80 00</c> is 0) and reject values that overflow the requested type. A failed read leaves the position unchanged and yields 0.
/// Thread-safe.
/// </remarks>
internal static class Varint
{
    /// <summary>The maximum encoded length of a 64-bit integer, in bytes.</summary>
    public const int MaxLength = 10;

    /// <summary>The maximum encoded length of a 32-bit integer, in bytes.</summary>
    public const int MaxLength32 = 5;

    private const byte More = 0x80;

    /// <summary>Returns the encoded length of <paramref name="value"/>, in bytes.</summary>
    public static int LengthOf(ulong value) => ((63 - BitOperations.LeadingZeroCount(value | 1)) / 7) + 1;

    /// <summary>Writes <paramref name="value"/> at the start of <paramref name="destination"/> and returns the number of bytes written.</summary>
    /// <exception cref="IndexOutOfRangeException">The destination is too short; <see cref="MaxLength"/> bytes always suffice.</exception>
    public static int Write(Span<byte> destination, ulong value)
    {
        int length = 0;
        while (value >= More)
        {
            destination[length++] = (byte)(value | More);
            value >>= 7;
        }

        destination[length++] = (byte)value;
        return length;
    }

    /// <summary>Writes a signed integer in its <see cref="ZigZag"/> form; as <see cref="Write"/> otherwise.</summary>
    public static int WriteZigZag(Span<byte> destination, long value) => Write(destination, ZigZag.Encode(value));

    /// <summary>Reads the integer at <paramref name="position"/> and advances the position. Returns false if it is truncated or exceeds 64 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryRead(ReadOnlySpan<byte> source, ref int position, out ulong value)
    {
        int next = position;
        if ((uint)next < (uint)source.Length && source[next] < More)
        {
            value = source[next];
            position = next + 1;
            return true;
        }

        (value, position) = ReadLong(source, next);
        return position != next;
    }

    /// <summary>Reads a signed integer written by <see cref="WriteZigZag"/>; as <see cref="TryRead"/> otherwise.</summary>
    public static bool TryReadZigZag(ReadOnlySpan<byte> source, ref int position, out long value)
    {
        bool isRead = TryRead(source, ref position, out ulong folded);
        value = ZigZag.Decode(folded);
        return isRead;
    }

    /// <summary>Reads an integer that must fit 32 bits; as <see cref="TryRead"/> otherwise.</summary>
    public static bool TryReadUInt32(ReadOnlySpan<byte> source, ref int position, out uint value)
    {
        int start = position;
        if (TryRead(source, ref position, out ulong wide) && wide <= uint.MaxValue)
        {
            value = (uint)wide;
            return true;
        }

        position = start;
        value = 0;
        return false;
    }

    /// <summary>
    /// Reads a count or length from 0 to <paramref name="max"/>. The caller derives the bound from the input, so that a corrupt length is rejected before
    /// memory is allocated for it.
    /// </summary>
    public static bool TryReadCount(ReadOnlySpan<byte> source, ref int position, int max, out int value)
    {
        int start = position;
        if (TryRead(source, ref position, out ulong wide) && max >= 0 && wide <= (ulong)max)
        {
            value = (int)wide;
            return true;
        }

        position = start;
        value = 0;
        return false;
    }

    // Returns 0 and the same position on failure. Results are returned by value, so that the caller's variables can stay in registers.
    private static (ulong Value, int End) ReadLong(ReadOnlySpan<byte> source, int position)
    {
        ulong value = 0;
        int next = position;
        for (int shift = 0; shift < 64 && (uint)next < (uint)source.Length; shift += 7)
        {
            byte b = source[next++];
            if (shift == 63 && b > 1)
            {
                break; // the 10th byte holds only 1 bit
            }

            value |= (ulong)(b & 0x7F) << shift;
            if (b < More)
            {
                return (value, next);
            }
        }

        return (0, position);
    }
}
