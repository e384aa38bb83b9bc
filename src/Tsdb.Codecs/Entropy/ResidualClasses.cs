using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Entropy;

/// <summary>Sorts signed integers into classes by size: the class is entropy-coded, the rest of the number follows as raw bits.</summary>
/// <remarks>
/// <code>
///  class      integer r, u = zig-zag of r                 raw bits
///  0 .. 15    r = class - 8                               none
///  16 .. 31   u in [16, 4096), b = its highest bit:       the lowest b - 1 bits of u
///             class = 8 + 2 b + (bit b - 1 of u)
///  32 .. 83   u from 4096, class = 20 + b                 the lowest b bits of u
/// </code>
/// There are 2 classes per power of two up to 4096, and 1 above, where raw bits dominate. Small classes are biased rather than zig-zag encoded,
/// so one multiplication sums 8 of them. Part of the format: never changes (authoritative: docs/formats/chunks.md#classes).
/// </remarks>
internal static class ResidualClasses
{
    /// <summary>The number of classes.</summary>
    public const int Count = 84;

    /// <summary>The first class with raw bits; the classes below are the integer plus <see cref="SmallBias"/>.</summary>
    public const int FirstLarge = 16;

    /// <summary>The bias added to a small integer to obtain its class.</summary>
    public const int SmallBias = 8;

    private const int FirstWholeOctave = 12;

    private static readonly byte[] RawBitTable = BuildRawBits();
    private static readonly ulong[] BaseTable = BuildBases();

    /// <summary>The raw bit count of each class, 0 to 63. The table has 256 entries, 0 for invalid classes, so any byte is a valid index.</summary>
    public static ReadOnlySpan<byte> RawBits => RawBitTable;

    /// <summary>The zig-zag base value of each class, to which the raw bits are added. Also 256 entries.</summary>
    public static ReadOnlySpan<ulong> Bases => BaseTable;

    /// <summary>The class of an integer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Of(long residual)
    {
        // Compute all 3 forms and select one, which is cheaper than an unpredictable branch.
        ulong folded = ZigZag.Encode(residual);
        int octave = BitOperations.Log2(folded);
        int half = 8 + (2 * octave) + (int)((folded >> (octave - 1)) & 1);
        int large = octave < FirstWholeOctave ? half : 20 + octave;
        return (ulong)(residual + SmallBias) < FirstLarge ? (int)residual + SmallBias : large;
    }

    /// <summary>Classifies integers, 4 small ones at a time if the CPU supports AVX-512.</summary>
    public static void OfAll(ReadOnlySpan<long> residuals, Span<byte> classes)
    {
        classes = classes[..residuals.Length];
        int i = 0;
        if (Avx512F.VL.IsSupported)
        {
            for (; i <= residuals.Length - Vector256<long>.Count; i += Vector256<long>.Count)
            {
                Vector256<long> biased = Vector256.LoadUnsafe(in residuals[i]) + Vector256.Create((long)SmallBias);
                if (Vector256.LessThanAll(biased.AsUInt64(), Vector256.Create((ulong)FirstLarge)))
                {
                    BinaryPrimitives.WriteUInt32LittleEndian(classes[i..], Avx512F.VL.ConvertToVector128Byte(biased).AsUInt32().ToScalar());
                }
                else
                {
                    OfEach(residuals.Slice(i, Vector256<long>.Count), classes[i..]);
                }
            }
        }

        OfEach(residuals[i..], classes[i..]);
    }

    private static void OfEach(ReadOnlySpan<long> residuals, Span<byte> classes)
    {
        for (int i = 0; i < residuals.Length; i++)
        {
            classes[i] = (byte)Of(residuals[i]);
        }
    }

    private static byte[] BuildRawBits()
    {
        byte[] table = new byte[byte.MaxValue + 1];
        for (int c = FirstLarge; c < Count; c++)
        {
            table[c] = (byte)(c < 32 ? ((c - 8) / 2) - 1 : c - 20);
        }

        return table;
    }

    private static ulong[] BuildBases()
    {
        ulong[] table = new ulong[byte.MaxValue + 1];
        for (int c = 0; c < Count; c++)
        {
            table[c] = c switch
            {
                < FirstLarge => ZigZag.Encode(c - SmallBias),
                < 32 => (2ul + ((ulong)c & 1)) << (((c - 8) / 2) - 1),
                _ => 1ul << (c - 20),
            };
        }

        return table;
    }
}
