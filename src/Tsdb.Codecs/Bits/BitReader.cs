using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Tsdb.Codecs.Bits;

/// <summary>
/// Reads bits, most significant first, at any bit position of a span. Bits past the end read as 0, so the caller checks the position only once, at the end.
/// </summary>
/// <remarks>
/// Deliberately unbuffered: the position then depends on predicted branches rather than on loads, so the CPU overlaps the loads of several samples.
/// </remarks>
internal static class BitReader
{
    /// <summary>The number of high bits of a <see cref="Peek"/> result that are guaranteed valid.</summary>
    public const int PeekBits = 57;

    /// <summary>The bits starting at <paramref name="position"/>, left-aligned; the lowest 7 may be 0 instead of the actual bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Peek(ReadOnlySpan<byte> bytes, long position)
    {
        nuint offset = (nuint)(ulong)position >> 3;
        ulong word;
        if ((long)offset <= (long)bytes.Length - sizeof(ulong))
        {
            // Within the span: the check above covers all eight bytes.
            word = Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref MemoryMarshal.GetReference(bytes), offset));
            word = BitConverter.IsLittleEndian ? BinaryPrimitives.ReverseEndianness(word) : word;
        }
        else
        {
            word = LastBytes(bytes, (long)offset);
        }

        return word << (int)(position & 7);
    }

    /// <summary>The <paramref name="length"/> bits at <paramref name="position"/>, right-aligned; the length is 1 to 64.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Read(ReadOnlySpan<byte> bytes, long position, int length)
    {
        ulong word = Peek(bytes, position);
        if (length > PeekBits)
        {
            word |= Peek(bytes, position + PeekBits) >> PeekBits;
        }

        return word >> (64 - length);
    }

    private static ulong LastBytes(ReadOnlySpan<byte> bytes, long offset)
    {
        if (bytes.Length >= sizeof(ulong) && offset < bytes.Length)
        {
            // In a short chunk, a large share of the reads is near the end.
            return BinaryPrimitives.ReadUInt64BigEndian(bytes[^sizeof(ulong)..]) << (8 * (int)(offset + sizeof(ulong) - bytes.Length));
        }

        ulong word = 0;
        for (int shift = 56; shift >= 0 && offset < bytes.Length; shift -= 8)
        {
            word |= (ulong)bytes[(int)offset++] << shift;
        }

        return word;
    }
}
