using System.Buffers.Binary;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Tsdb.Codecs.Entropy;

namespace Tsdb.Codecs.Integers;

/// <summary>Adds up the deltas of classes that have no raw bits, eight at a time, straight from the class bytes.</summary>
/// <remarks>
/// A class is the residual plus 8, 0 to 15, so multiplying a word of 8 classes by 0x0101…01 yields their 8 prefix sums. None exceeds 120, so no byte overflows
/// into the next. The bias and center are then corrected with a fixed ramp.
/// </remarks>
internal static class SmallDeltas
{
    private const ulong RunningSums = 0x0101_0101_0101_0101;
    private const int Stride = sizeof(ulong);

    /// <summary>
    /// Writes the integers that follow <paramref name="start"/>: each is the previous one plus the center plus the residual. All classes must be below
    /// <see cref="ResidualClasses.FirstLarge"/>, and the spans must have equal length.
    /// </summary>
    public static void Restore(ReadOnlySpan<byte> classes, long center, long start, Span<long> integers)
    {
        integers = integers[..classes.Length];
        long step = center - ResidualClasses.SmallBias;
        int done = Avx2.IsSupported ? RestoreVectors(classes, step, ref start, integers) : RestoreWords(classes, step, ref start, integers);
        for (; done < classes.Length; done++)
        {
            start += step + classes[done];
            integers[done] = start;
        }
    }

    private static int RestoreVectors(ReadOnlySpan<byte> classes, long step, ref long start, Span<long> integers)
    {
        Vector256<long> ramp = Vector256.Create(1L, 2, 3, 4) * step;
        Vector256<long> nextRamp = ramp + Vector256.Create(4 * step);
        long current = start;
        int i = 0;
        for (; i <= classes.Length - Stride; i += Stride)
        {
            ulong sums = BinaryPrimitives.ReadUInt64LittleEndian(classes[i..]) * RunningSums;
            Span<long> eight = integers.Slice(i, Stride);
            Vector256<long> before = Vector256.Create(current);
            (ClassVectors.Widen((uint)sums).AsInt64() + ramp + before).CopyTo(eight);
            (ClassVectors.Widen((uint)(sums >> 32)).AsInt64() + nextRamp + before).CopyTo(eight[Vector256<long>.Count..]);
            current += (long)(sums >> 56) + (Stride * step);
        }

        start = current;
        return i;
    }

    private static int RestoreWords(ReadOnlySpan<byte> classes, long step, ref long start, Span<long> integers)
    {
        long current = start;
        int i = 0;
        for (; i <= classes.Length - Stride; i += Stride)
        {
            ulong sums = BinaryPrimitives.ReadUInt64LittleEndian(classes[i..]) * RunningSums;
            Span<long> eight = integers.Slice(i, Stride);
            for (int j = 0; j < eight.Length; j++)
            {
                eight[j] = current + (long)((sums >> (8 * j)) & 0xFF) + ((j + 1) * step);
            }

            current = eight[Stride - 1];
        }

        start = current;
        return i;
    }
}
