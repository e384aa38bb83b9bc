using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Integers;

/// <summary>Up to 128 zig-zag residuals at a fixed bit width, with patches for outliers.</summary>
/// <remarks>
/// <code>
///  width u8: bits 0-6 0 to 56, or 64; bit 7 has patches | [patch count u8 | per patch: index u8, the bits above the width as varint]
///  | the residuals' low bits, least significant first, padded to a byte
/// </code>
/// Authoritative: docs/formats/chunks.md#frames. Safe on any bytes; thread-safe.
/// </remarks>
internal static class ResidualFrame
{
    /// <summary>The maximum number of residuals per frame. Part of the format.</summary>
    public const int Length = 128;

    // One load of a word gives this many bits at any bit position.
    private const int MaxPartialWidth = 56;
    private const int FullWidth = 64;
    private const byte HasPatches = 0x80;

    // The overhead of a patch in bits: its index, and the average unused bits of a varint.
    private const int PatchBits = 12;

    /// <summary>Writes a frame and returns its length.</summary>
    public static int Write(ReadOnlySpan<long> residuals, Span<byte> destination)
    {
        int width = Width(residuals, out _, out int widest);
        int length = 1;
        int patches = 0;
        for (int i = 0; widest > width && i < residuals.Length; i++)
        {
            ulong above = ZigZag.Encode(residuals[i]) >> width;
            if (above != 0)
            {
                length += patches++ == 0 ? 1 : 0;
                destination[length++] = (byte)i;
                length += Varint.Write(destination[length..], above);
            }
        }

        destination[0] = (byte)(width | (patches > 0 ? HasPatches : 0));
        if (patches > 0)
        {
            destination[1] = (byte)patches;
        }

        var writer = new LowBitWriter(destination[length..]);
        foreach (long residual in residuals)
        {
            writer.PutLong(ZigZag.Encode(residual), width);
        }

        return length + writer.Align();
    }

    /// <summary>Estimates the number of bytes that <see cref="Write"/> produces.</summary>
    public static int EstimateBytes(ReadOnlySpan<long> residuals)
    {
        Width(residuals, out int bits, out _);
        return 1 + ((bits + 7) / 8);
    }

    /// <summary>Fills the span and advances the position; returns false if the bytes are invalid.</summary>
    [SkipLocalsInit]
    public static bool TryRead(ReadOnlySpan<byte> source, ref int position, Span<long> residuals)
    {
        if ((uint)position >= (uint)source.Length)
        {
            return false;
        }

        int width = source[position] & ~HasPatches;
        bool hasPatches = (source[position++] & HasPatches) != 0;
        if (width > MaxPartialWidth && width != FullWidth)
        {
            return false;
        }

        int patches = 0;
        if (hasPatches && !Varint.TryReadCount(source, ref position, Length, out patches))
        {
            return false;
        }

        Span<int> indexes = stackalloc int[Length];
        Span<ulong> above = stackalloc ulong[Length];
        for (int i = 0; i < patches; i++)
        {
            if (!TryReadPatch(source, ref position, residuals.Length, out indexes[i], out above[i]))
            {
                return false;
            }
        }

        int packedBytes = ((residuals.Length * width) + 7) / 8;
        if (packedBytes > source.Length - position)
        {
            return false;
        }

        Unpack(source[position..], width, residuals);
        position += packedBytes;
        for (int i = 0; i < patches; i++)
        {
            ref long patched = ref residuals[indexes[i]];
            patched = ZigZag.Decode(ZigZag.Encode(patched) | (above[i] << width));
        }

        return true;
    }

    private static bool TryReadPatch(ReadOnlySpan<byte> source, ref int position, int count, out int index, out ulong above)
    {
        above = 0;
        index = (uint)position < (uint)source.Length ? source[position++] : count;
        return index < count && Varint.TryRead(source, ref position, out above);
    }

    private static void Unpack(ReadOnlySpan<byte> packed, int width, Span<long> residuals)
    {
        if (width == 0)
        {
            residuals.Clear();
            return;
        }

        ulong mask = ulong.MaxValue >> (64 - width);
        for (int i = LowBitFields.Read(packed, width, residuals); i < residuals.Length; i++)
        {
            residuals[i] = ZigZag.Decode(LowBitReader.Peek(packed, (long)i * width) & mask);
        }
    }

    /// <summary>Returns the width with the smallest encoding, including patches, and the width of the widest residual.</summary>
    private static int Width(ReadOnlySpan<long> residuals, out int bits, out int widest)
    {
        Span<int> counts = stackalloc int[FullWidth + 1];
        counts.Clear();
        ulong any = 0;
        foreach (long residual in residuals)
        {
            ulong encoded = ZigZag.Encode(residual);
            any |= encoded;
            counts[FullWidth - BitOperations.LeadingZeroCount(encoded)]++;
        }

        widest = FullWidth - BitOperations.LeadingZeroCount(any);
        int best = FullWidth;
        bits = residuals.Length * FullWidth;
        int above = 0;
        int bitsAbove = 0;
        for (int width = widest; width >= 0; width--)
        {
            bitsAbove += above;
            int cost = (residuals.Length * width) + (above * PatchBits) + (bitsAbove * 8 / 7);
            if (cost < bits && width <= MaxPartialWidth)
            {
                best = width;
                bits = cost;
            }

            above += counts[width];
        }

        return best;
    }
}
