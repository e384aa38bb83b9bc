using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.Tables.Kernels;

/// <summary>Loops over the values of columns.</summary>
internal static class Vectorized
{
    // Adding it leaves an integer of a magnitude below 2^51 in the low bits of a float. Without AVX-512, x64 has no instruction for that conversion.
    private const double IntegerShift = 3L << 51;
    private const double MaxShiftedInteger = (1L << 51) - 1;

    private static int Width => Vector<long>.Count;

    /// <summary>Applies a kernel to each row. An operand with one row is a constant.</summary>
    public static void Apply<TKernel>(TKernel kernel, ReadOnlySpan<long> left, ReadOnlySpan<long> right, Span<long> result)
        where TKernel : struct, IKernel
    {
        (Vector<long> leftConstant, Vector<long> rightConstant) = (new(left[0]), new(right[0]));
        ReadOnlySpan<Vector<long>> lefts = MemoryMarshal.Cast<long, Vector<long>>(left);
        ReadOnlySpan<Vector<long>> rights = MemoryMarshal.Cast<long, Vector<long>>(right);
        Span<Vector<long>> results = MemoryMarshal.Cast<long, Vector<long>>(result);
        for (int i = 0; i < results.Length; i++)
        {
            results[i] = kernel.Apply(i < lefts.Length ? lefts[i] : leftConstant, i < rights.Length ? rights[i] : rightConstant);
        }

        for (int i = results.Length * Width; i < result.Length; i++)
        {
            result[i] = kernel.Apply(i < left.Length ? new(left[i]) : leftConstant, i < right.Length ? new(right[i]) : rightConstant)[0];
        }
    }

    public static void ToFloats(ReadOnlySpan<long> integers, Span<long> floats) => Apply(default(FloatKernel), integers, [0], floats);

    /// <summary>Converts floats in place if all are integers within bounds, and of a magnitude below 2^51.</summary>
    public static bool TryToIntegers(Span<long> bits, double min, double max)
    {
        bool fits = All(new IsIntegerKernel(new(Math.Max(min, -MaxShiftedInteger))), bits, Math.Min(max, MaxShiftedInteger));
        if (fits)
        {
            ToIntegers(bits);
        }

        return fits;
    }

    /// <summary>Like <see cref="TryToIntegers"/>, for floats that are known to fit.</summary>
    public static void ToIntegers(Span<long> bits) => Apply(default(IntegerKernel), bits, [BitConverter.DoubleToInt64Bits(IntegerShift)], bits);

    /// <summary>Returns true if no float is NaN, or of a greater magnitude.</summary>
    public static bool AreWithin(ReadOnlySpan<long> floats, double magnitude) => All(default(IsWithinKernel), floats, magnitude);

    public static T Sum<T>(ReadOnlySpan<T> numbers)
        where T : struct, INumber<T>
    {
        Vector<T> sums = Vector<T>.Zero;
        foreach (Vector<T> some in MemoryMarshal.Cast<T, Vector<T>>(numbers))
        {
            sums += some;
        }

        T sum = Vector.Sum(sums);
        foreach (T number in numbers[^(numbers.Length % Vector<T>.Count)..])
        {
            sum += number;
        }

        return sum;
    }

    /// <summary>Sums the upper and lower halves of integers separately, so that nothing overflows.</summary>
    public static Int128 SumExactly(ReadOnlySpan<long> integers, bool isSigned)
    {
        long bias = isSigned ? long.MinValue : 0; // makes them unsigned
        (Vector<long> uppers, Vector<long> lowers) = (default, default);
        foreach (Vector<long> some in MemoryMarshal.Cast<long, Vector<long>>(integers))
        {
            uppers += (some ^ new Vector<long>(bias)) >>> 32;
            lowers += some & new Vector<long>(uint.MaxValue);
        }

        (long upper, long lower) = (Vector.Sum(uppers), Vector.Sum(lowers));
        foreach (long integer in integers[^(integers.Length % Width)..])
        {
            upper += (integer ^ bias) >>> 32;
            lower += (uint)integer;
        }

        return ((Int128)(upper + ((bias >> 32) * integers.Length)) << 32) + lower;
    }

    public static double SumAsFloats(ReadOnlySpan<long> integers)
    {
        Vector<double> sums = Vector<double>.Zero;
        foreach (Vector<long> some in MemoryMarshal.Cast<long, Vector<long>>(integers))
        {
            sums += Vector.ConvertToDouble(some);
        }

        double sum = Vector.Sum(sums);
        foreach (long integer in integers[^(integers.Length % Width)..])
        {
            sum += integer;
        }

        return sum;
    }

    /// <summary>Returns the index of the first maximum or minimum of some numbers without NaN.</summary>
    public static int IndexOfExtreme<T>(ReadOnlySpan<T> numbers, bool isMax)
        where T : struct, INumber<T>
    {
        T extreme = numbers[0];
        ReadOnlySpan<Vector<T>> vectors = MemoryMarshal.Cast<T, Vector<T>>(numbers);
        int index = 0;
        for (int part = 0; part <= vectors.Length; part++)
        {
            if (part < vectors.Length && !(isMax ? Vector.GreaterThanAny(vectors[part], new(extreme)) : Vector.LessThanAny(vectors[part], new(extreme))))
            {
                continue;
            }

            for (int i = part * Vector<T>.Count, end = Math.Min(numbers.Length, i + Vector<T>.Count); i < end; i++)
            {
                if (isMax ? numbers[i] > extreme : numbers[i] < extreme)
                {
                    (extreme, index) = (numbers[i], i);
                }
            }
        }

        return index;
    }

    /// <summary>Sets each row to 1 if it is a string that passes a test, and to 0 otherwise. A string that rows share is tested once.</summary>
    /// <param name="column">The rows.</param>
    /// <param name="passes">The test.</param>
    /// <param name="result">The outcomes.</param>
    /// <param name="infix">Bytes that each passing string contains. One search of all strings for them is faster than a test of each.</param>
    public static void TestStrings(in ColumnVector column, Func<ReadOnlySpan<byte>, bool> passes, Span<long> result, ReadOnlySpan<byte> infix = default)
    {
        if (column is not { IsUniform: true, Type: FieldType.Text, Strings: { } strings } || strings.Count > Math.Min(2 * column.Count, 16_384))
        {
            for (int row = 0; row < result.Length; row++)
            {
                result[row] = column.TypeAt(row) == FieldType.Text && passes(column.TextAt(row)) ? 1 : 0;
            }

            return;
        }

        Span<bool> outcomes = stackalloc bool[strings.Count];
        outcomes.Clear();
        infix = infix[..Math.Min(infix.Length, 32)]; // at worst, a search takes the product of both lengths
        for (int code = strings.FindCandidate(infix, 0); code < outcomes.Length; code = strings.FindCandidate(infix, code + 1))
        {
            outcomes[code] = passes(strings[code]);
        }

        ReadOnlySpan<long> codes = column.Bits;
        if (outcomes.Count(true) <= 1)
        {
            Apply(new CompareKernel<long>(Outcomes.Equal), codes, [outcomes.IndexOf(true)], result);
            return;
        }

        for (int row = 0; row < result.Length; row++)
        {
            result[row] = outcomes[(int)codes[row]] ? 1 : 0;
        }
    }

    /// <summary>Lists the rows that are 1 rather than 0, and returns their number.</summary>
    public static int ListTrue(ReadOnlySpan<long> outcomes, Span<int> rows)
    {
        int count = 0;
        if (Sum(outcomes) < outcomes.Length / 32)
        {
            for (int row = 0; outcomes[row..].IndexOf(1) is >= 0 and int skipped; row += skipped + 1)
            {
                rows[count++] = row + skipped;
            }

            return count;
        }

        // Branchless, because the outcomes are unpredictable.
        for (int row = 0; row < outcomes.Length; row++)
        {
            rows[count] = row;
            count += (int)outcomes[row];
        }

        return count;
    }

    private static bool All<TKernel>(TKernel test, ReadOnlySpan<long> floats, double argument)
        where TKernel : struct, IKernel
    {
        (Vector<long> all, Vector<long> right) = (Vector<long>.AllBitsSet, new(BitConverter.DoubleToInt64Bits(argument)));
        foreach (Vector<long> some in MemoryMarshal.Cast<long, Vector<long>>(floats))
        {
            all &= test.Apply(some, right);
        }

        foreach (long one in floats[^(floats.Length % Width)..])
        {
            all &= test.Apply(new(one), right);
        }

        return all == Vector<long>.AllBitsSet;
    }

    private readonly struct FloatKernel : IKernel
    {
        public Vector<long> Apply(Vector<long> left, Vector<long> right) => Vector.ConvertToDouble(left).As<double, long>();
    }

    private readonly struct IntegerKernel : IKernel
    {
        public Vector<long> Apply(Vector<long> left, Vector<long> right) => default(AddKernel<double>).Apply(left, right) - right;
    }

    private readonly struct IsWithinKernel : IKernel
    {
        public Vector<long> Apply(Vector<long> left, Vector<long> right) =>
            Vector.LessThanOrEqual(Vector.Abs(left.As<long, double>()), right.As<long, double>());
    }

    private readonly struct IsIntegerKernel(Vector<double> min) : IKernel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector<long> Apply(Vector<long> left, Vector<long> right)
        {
            Vector<double> floats = left.As<long, double>();
            return Vector.Equals(Vector.Floor(floats), floats) & Vector.GreaterThanOrEqual(floats, min)
                & Vector.LessThanOrEqual(floats, right.As<long, double>());
        }
    }
}
