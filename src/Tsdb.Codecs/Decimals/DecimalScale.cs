using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Tsdb.Codecs.Decimals;

/// <summary>Converts doubles to integers losslessly, either by scaling with a power of ten or by reinterpreting their bits.</summary>
/// <remarks>
/// A decimal is an integer m with |m| &lt; 2^53 and an exponent e up to 14; its value is m / 10^e. Both operands are exact doubles and division rounds
/// correctly, so the result equals the parsed decimal text; multiplying by 10^-e would not. The exponent <see cref="Bits"/> means that the integer is the
/// double's 64 bits, rotated so that the sign is lowest, with the highest bit flipped, so that similar magnitudes give similar integers. Part of the format
/// (authoritative: docs/formats/chunks.md#sealed-columns). The SIMD and scalar paths give identical results. Thread-safe.
/// </remarks>
internal static class DecimalScale
{
    /// <summary>The largest decimal exponent.</summary>
    public const int MaxExponent = 14;

    /// <summary>The pseudo-exponent for integers that are the bits of doubles.</summary>
    public const int Bits = 15;

    /// <summary>The <see cref="ToIntegers"/> result for a value with no integer form at the exponent; outside the valid range.</summary>
    public const long NoInteger = long.MinValue;

    private const double Limit = 1L << 53;
    private const double BiasedLimit = 1L << 51;
    private const ulong HighestBit = 1ul << 63;

    private static readonly double[] Powers = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14];

    /// <summary>Converts each value to its integer or to <see cref="NoInteger"/>, and returns the number of the latter.</summary>
    public static int ToIntegers(ReadOnlySpan<double> values, int exponent, Span<long> integers)
    {
        integers = integers[..values.Length];
        double power = Powers[exponent];
        int missing = 0;
        int i = 0;
        if (Vector256.IsHardwareAccelerated)
        {
            // Adding the bias rounds to an integer in the low bits. AVX2, the target of the native build, has no instruction for that conversion.
            var bias = Vector256.Create(3 * BiasedLimit);
            for (; i <= values.Length - Vector256<double>.Count; i += Vector256<double>.Count)
            {
                Vector256<double> value = Vector256.LoadUnsafe(ref MemoryMarshal.GetReference(values[i..]));
                Vector256<double> scaled = value * power;
                if (Vector256.GreaterThanOrEqualAny(Vector256.Abs(scaled), Vector256.Create(BiasedLimit)))
                {
                    break;
                }

                Vector256<double> biased = scaled + bias;
                Vector256<long> integer = biased.AsInt64() - bias.AsInt64();
                Vector256<double> restored = exponent == 0 ? biased - bias : (biased - bias) / power;
                Vector256<long> fits = Vector256.Equals(restored.AsInt64(), value.AsInt64()) & ~Vector256.IsNaN(value).AsInt64();
                Vector256.ConditionalSelect(fits, integer, Vector256.Create(NoInteger)).StoreUnsafe(ref MemoryMarshal.GetReference(integers[i..]));
                missing += Vector256<long>.Count - BitOperations.PopCount(fits.ExtractMostSignificantBits());
            }
        }

        for (; i < values.Length; i++)
        {
            integers[i] = ToInteger(values[i], power);
            missing += integers[i] == NoInteger ? 1 : 0;
        }

        return missing;
    }

    /// <summary>Converts values to integers by reinterpreting their bits.</summary>
    public static void ToBits(ReadOnlySpan<double> values, Span<long> integers)
    {
        for (int i = 0; i < values.Length; i++)
        {
            integers[i] = (long)(BitOperations.RotateLeft(BitConverter.DoubleToUInt64Bits(values[i]), 1) ^ HighestBit);
        }
    }

    /// <summary>Converts quotients back to values, using base + divisor * quotient. The spans may be the same memory.</summary>
    public static void ToValues(ReadOnlySpan<long> multiples, long first, long divisor, int exponent, Span<double> values)
    {
        values = values[..multiples.Length];
        double power = exponent == Bits ? 1 : Powers[exponent];
        int i = 0;
        if (Vector256.IsHardwareAccelerated && exponent != Bits)
        {
            Vector256<long> firsts = Vector256.Create(first);
            for (; i <= values.Length - Vector256<double>.Count; i += Vector256<double>.Count)
            {
                Vector256<long> multiple = Vector256.LoadUnsafe(ref MemoryMarshal.GetReference(multiples[i..]));
                Vector256<double> value = Vector256.ConvertToDouble(firsts + (divisor == 1 ? multiple : multiple * divisor));
                (exponent == 0 ? value : value / power).StoreUnsafe(ref MemoryMarshal.GetReference(values[i..]));
            }
        }

        for (; i < values.Length; i++)
        {
            long integer = first + (multiples[i] * divisor);
            values[i] = exponent == Bits
                ? BitConverter.UInt64BitsToDouble(BitOperations.RotateRight((ulong)integer ^ HighestBit, 1))
                : integer / power;
        }
    }

    private static long ToInteger(double value, double power)
    {
        // Compare the bits after a round trip through the integer, which has no negative zero.
        double rounded = Math.Round(value * power);
        long integer = (long)rounded;
        bool fits = Math.Abs(rounded) < Limit && BitConverter.DoubleToInt64Bits(integer / power) == BitConverter.DoubleToInt64Bits(value);
        return fits ? integer : NoInteger;
    }
}
