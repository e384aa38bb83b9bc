using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Entropy;

/// <summary>
/// Combines classes with their raw bits using SIMD, 4 at a time, computing the <see cref="ResidualClasses"/> table entries directly. Thread-safe.
/// </summary>
internal static class ClassVectors
{
    // The first class for which one 64-bit load may not hold the raw bits of 2 integers.
    private const byte FirstLong = 20 + (LowBitReader.PeekBits / 2) + 1;

    // The number of classes whose lengths are computed per batch.
    private const int BlockLength = 256;

    private const int LastByte = 24;
    private const uint SumOfBytes = 0x0101_0101;
    private const uint OddBytes = 0xFF00_FF00;

    /// <summary>Combines all classes except a short tail; combines none if the CPU lacks AVX2 or a class is too wide.</summary>
    /// <param name="bytes">The raw bits.</param>
    /// <param name="classes">The classes.</param>
    /// <param name="position">The position of the first raw bit; advanced by this call.</param>
    /// <param name="integers">Receives one integer per class.</param>
    /// <returns>The number of classes combined.</returns>
    [SkipLocalsInit]
    public static int Join(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> classes, ref long position, Span<long> integers)
    {
        if (!Avx2.IsSupported || classes.ContainsAnyInRange(FirstLong, byte.MaxValue))
        {
            return 0;
        }

        Span<byte> lengths = stackalloc byte[BlockLength];
        int count = classes.Length - (classes.Length % Vector256<byte>.Count);
        for (int i = 0; i < count; i += BlockLength)
        {
            ReadOnlySpan<byte> block = classes[i..Math.Min(i + BlockLength, count)];
            FindLengths(block, lengths);
            position = Join(bytes, block, lengths, position, integers.Slice(i, block.Length));
        }

        return count;
    }

    // Computes the entries of the table in ResidualClasses.
    private static void FindLengths(ReadOnlySpan<byte> classes, Span<byte> lengths)
    {
        for (int i = 0; i < classes.Length; i += Vector256<byte>.Count)
        {
            Vector256<byte> some = Vector256.Create(classes[i..]);
            Vector256<byte> inHalfOctaves = (some >> 1) - Vector256.Create((byte)5);
            Vector256<byte> inOctaves = some - Vector256.Create((byte)20);
            Vector256<byte> isSmall = Vector256.LessThan(some, Vector256.Create((byte)ResidualClasses.FirstLarge));
            Vector256.AndNot(Vector256.ConditionalSelect(Vector256.GreaterThan(some, Vector256.Create((byte)31)), inOctaves, inHalfOctaves), isSmall)
                .CopyTo(lengths[i..]);
        }
    }

    private static long Join(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> classes, ReadOnlySpan<byte> lengths, long position, Span<long> integers)
    {
        ref byte firstClass = ref MemoryMarshal.GetReference(classes);
        ref byte firstLength = ref MemoryMarshal.GetReference(lengths);
        ref long firstInteger = ref MemoryMarshal.GetReference(integers);
        for (int i = 0; i < integers.Length; i += Vector256<long>.Count)
        {
            // The spans are a multiple of the vector length, and at least as long as the integers.
            uint length = Unsafe.ReadUnaligned<uint>(ref Unsafe.Add(ref firstLength, i));
            uint two = (length & 0xFF) + ((length >> 8) & 0xFF);
            ulong low = LowBitReader.Peek(bytes, position);
            ulong high = LowBitReader.Peek(bytes, position + two);
            Vector256<ulong> bits = Avx2.ShiftRightLogicalVariable(
                Vector256.Create(Vector128.Create(low), Vector128.Create(high)), Widen((length << 8) & OddBytes));
            Join(Widen(Unsafe.ReadUnaligned<uint>(ref Unsafe.Add(ref firstClass, i))), Widen(length), bits).StoreUnsafe(ref Unsafe.Add(ref firstInteger, i));
            position += (length * SumOfBytes) >> LastByte;
        }

        return position;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<long> Join(Vector256<ulong> classes, Vector256<ulong> lengths, Vector256<ulong> bits)
    {
        Vector256<ulong> one = Vector256<ulong>.One;
        Vector256<ulong> leading = Vector256.ConditionalSelect(
            Vector256.GreaterThan(classes.AsInt64(), Vector256.Create(31L)).AsUInt64(), one, (classes & one) | Vector256.Create(2ul));
        Vector256<ulong> folded = Avx2.ShiftLeftLogicalVariable(leading, lengths) | (bits & (Avx2.ShiftLeftLogicalVariable(one, lengths) - one));
        return Vector256.ConditionalSelect(
            Vector256.LessThan(classes.AsInt64(), Vector256.Create((long)ResidualClasses.FirstLarge)),
            classes.AsInt64() - Vector256.Create((long)ResidualClasses.SmallBias),
            ZigZag.Decode(folded));
    }

    /// <summary>Widens 4 bytes, lowest first, to a vector. Requires <see cref="Avx2"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<ulong> Widen(uint bytes) => Avx2.ConvertToVector256Int64(Vector128.CreateScalarUnsafe(bytes).AsByte()).AsUInt64();
}
