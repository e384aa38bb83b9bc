using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Tsdb.Codecs.Integers;

/// <summary>Computes prefix sums, 4 at a time with AVX2. All arithmetic wraps at 64 bits. Thread-safe.</summary>
internal static class RunningSums
{
    private const byte EachFromBelow = 0b10_01_00_00;
    private const byte LowHalfUp = 0x08; // and zeros below
    private const byte Highest = 0b11_11_11_11;

    /// <summary>Replaces steps with their prefix sums: each is the previous sum plus the rise plus the step.</summary>
    /// <param name="start">The sum before the first step.</param>
    /// <param name="rise">A constant added to every step.</param>
    /// <param name="steps">The steps.</param>
    public static void Add(long start, long rise, Span<long> steps)
    {
        int i = 0;
        if (Avx2.IsSupported && steps.Length >= Vector256<long>.Count)
        {
            Vector256<long> before = Vector256.Create(start) + (Vector256.Create(1L, 2, 3, 4) * rise);
            Vector256<long> rises = Vector256.Create(rise * Vector256<long>.Count);
            Vector256<long> allButFirst = Vector256.Create(0L, -1, -1, -1);
            for (; i <= steps.Length - Vector256<long>.Count; i += Vector256<long>.Count)
            {
                Vector256<long> sums = Vector256.LoadUnsafe(ref steps[i]);
                sums += Avx2.Permute4x64(sums, EachFromBelow) & allButFirst;
                sums += Avx2.Permute2x128(sums, sums, LowHalfUp);
                (before + sums).StoreUnsafe(ref steps[i]);
                before += Avx2.Permute4x64(sums, Highest) + rises;
            }

            start = steps[i - 1];
        }

        for (; i < steps.Length; i++)
        {
            start += steps[i] + rise;
            steps[i] = start;
        }
    }
}
