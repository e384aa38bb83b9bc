using System.Numerics;

namespace Tsdb.Codecs.Integers;

/// <summary>The greatest common divisor of a column's deltas, such as a page or sector size.</summary>
internal static class CommonDivisor
{
    // Above this, the divisor and a quotient would not fit a signed integer.
    private const ulong Max = 1ul << 62;

    /// <summary>Returns the greatest common divisor of adjacent differences; 1 if it is 0 or too large.</summary>
    public static long Of(ReadOnlySpan<long> integers)
    {
        ulong divisor = 0;
        for (int i = 1; i < integers.Length && divisor != 1; i++)
        {
            long delta = integers[i] - integers[i - 1];
            if (delta != 0)
            {
                divisor = Greatest(divisor, delta < 0 ? 0 - (ulong)delta : (ulong)delta);
            }
        }

        return divisor is 0 or > Max ? 1 : (long)divisor;
    }

    /// <summary>Replaces each integer with (integer - first) / divisor, so the first becomes 0. Wraps around like the differences.</summary>
    public static void Divide(Span<long> integers, long divisor)
    {
        if (divisor == 1)
        {
            Residuals.Subtract(integers, integers[0]);
            return;
        }

        long previous = integers[0];
        long quotient = 0;
        int shift = BitOperations.IsPow2(divisor) ? BitOperations.TrailingZeroCount(divisor) : -1;
        for (int i = 0; i < integers.Length; i++)
        {
            long delta = integers[i] - previous;
            previous = integers[i];
            quotient += shift >= 0 ? delta >> shift : delta / divisor;
            integers[i] = quotient;
        }
    }

    private static ulong Greatest(ulong divisor, ulong value)
    {
        while (divisor != 0)
        {
            (value, divisor) = (divisor, value % divisor);
        }

        return value;
    }
}
