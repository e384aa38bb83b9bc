using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Tsdb.Query.Numerics;

/// <summary>Computes maxima and minima. A result is NaN only if every value is NaN.</summary>
internal static class Extremes
{
    private const int MinForWideVectors = 16; // for fewer values, setting up wide vectors costs more than it saves

    private interface IOrder
    {
        static abstract double Worst { get; }

        static abstract bool IsBetter(double value, double best);

        static abstract Vector128<double> Better(Vector128<double> values, Vector128<double> best);

        static abstract Vector<double> Better(Vector<double> values, Vector<double> best);
    }

    /// <summary>The maximum. The first zero wins a tie between -0 and 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Max(ReadOnlySpan<double> values) => Best<Descending>(values);

    /// <summary>The minimum. The first zero wins a tie between -0 and 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Min(ReadOnlySpan<double> values) => Best<Ascending>(values);

    /// <summary>The maximum of each window [first, end). The input must not contain NaN or -0. The result for an empty window is undefined.</summary>
    public static void MaxOfEach(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results) =>
        BestOfEach<Descending>(numbers, first, end, results);

    /// <summary>The same for the minimum.</summary>
    public static void MinOfEach(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results) =>
        BestOfEach<Ascending>(numbers, first, end, results);

    /// <summary>Like <see cref="MaxOfEach"/>, for overlapping, non-decreasing windows. The scratch span must be as long as the input.</summary>
    public static void MaxOfSliding(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> scratch, Span<double> results) =>
        BestOfSliding<Descending>(numbers, first, end, scratch, results);

    /// <summary>The same for the minimum.</summary>
    public static void MinOfSliding(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> scratch, Span<double> results) =>
        BestOfSliding<Ascending>(numbers, first, end, scratch, results);

    /// <summary>True if no value is NaN or -0, so that comparison is a total order.</summary>
    public static bool AreOrdered(ReadOnlySpan<double> values)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(values);
        Vector<long> isOdd = Vector<long>.Zero;
        foreach (Vector<double> lane in lanes)
        {
            isOdd |= ~Vector.Equals(lane, lane) | Vector.Equals(Vector.AsVectorInt64(lane), new Vector<long>(long.MinValue));
        }

        bool areOrdered = isOdd == Vector<long>.Zero;
        foreach (double value in values[(lanes.Length * Vector<double>.Count)..])
        {
            areOrdered &= !double.IsNaN(value) && BitConverter.DoubleToInt64Bits(value) != long.MinValue;
        }

        return areOrdered;
    }

    // Splits each window at a pivot. Suffix extremes up to the pivot are computed once, backward; the extreme after the pivot is updated as the windows
    // advance.
    private static void BestOfSliding<TOrder>(
        ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> untilPivot, Span<double> results)
        where TOrder : struct, IOrder
    {
        int pivot = 0, next = 0;
        Vector128<double> afterPivot = default;
        for (int step = 0; step < results.Length; step++)
        {
            (int from, int to) = (first[step], end[step]);
            if (from == to)
            {
                continue;
            }

            if (from >= pivot)
            {
                pivot = next = to;
                Vector128<double> best = afterPivot = Vector128.Create(TOrder.Worst);
                for (int i = to - 1; i >= from; i--)
                {
                    best = TOrder.Better(Vector128.CreateScalarUnsafe(numbers[i]), best);
                    untilPivot[i] = best.ToScalar();
                }
            }

            for (; next < to; next++)
            {
                afterPivot = TOrder.Better(Vector128.CreateScalarUnsafe(numbers[next]), afterPivot);
            }

            results[step] = TOrder.Better(Vector128.CreateScalarUnsafe(untilPivot[from]), afterPivot).ToScalar();
        }
    }

    private static void BestOfEach<TOrder>(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results)
        where TOrder : struct, IOrder
    {
        for (int step = 0; step < results.Length; step++)
        {
            ReadOnlySpan<double> window = numbers[first[step]..end[step]];
            results[step] = window.Length switch
            {
                >= 4 and <= 8 => BestOfFew<TOrder>(window),
                0 => 0,
                _ => Best<TOrder>(window),
            };
        }
    }

    // Handles 4 to 8 values, typical for a 1-minute window, without a loop: two pairs from each end.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double BestOfFew<TOrder>(ReadOnlySpan<double> numbers)
        where TOrder : struct, IOrder
    {
        ref double first = ref MemoryMarshal.GetReference(numbers);
        ref double lastFour = ref Unsafe.Add(ref first, numbers.Length - 4);
        Vector128<double> pair = TOrder.Better(
            TOrder.Better(Vector128.LoadUnsafe(ref first), Vector128.LoadUnsafe(ref first, 2)),
            TOrder.Better(Vector128.LoadUnsafe(ref lastFour), Vector128.LoadUnsafe(ref lastFour, 2)));
        return TOrder.Better(Vector128.Shuffle(pair, Vector128.Create(1L, 0)), pair).ToScalar();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Best<TOrder>(ReadOnlySpan<double> values)
        where TOrder : struct, IOrder
    {
        if (values.Length >= Vector128<double>.Count)
        {
            double best = values.Length >= MinForWideVectors ? BestOfWideVectors<TOrder>(values) : BestOfPairs<TOrder>(values);

            // The SIMD path loses the order of -0 and 0, and cannot detect that all values were NaN.
            if (best != 0 && best != TOrder.Worst)
            {
                return best;
            }
        }

        return BestInOrder<TOrder>(values);
    }

    private static double BestInOrder<TOrder>(ReadOnlySpan<double> values)
        where TOrder : struct, IOrder
    {
        double result = values[0];
        foreach (double value in values)
        {
            if (TOrder.IsBetter(value, result) || double.IsNaN(result))
            {
                result = value;
            }
        }

        return result;
    }

    // The last vector may overlap the previous one, which does not affect the result. Branchless, because the comparisons are unpredictable.
    private static double BestOfWideVectors<TOrder>(ReadOnlySpan<double> values)
        where TOrder : struct, IOrder
    {
        var wide = new Vector<double>(TOrder.Worst);
        foreach (Vector<double> next in MemoryMarshal.Cast<double, Vector<double>>(values))
        {
            wide = TOrder.Better(next, wide);
        }

        Span<double> best = stackalloc double[Vector<double>.Count];
        TOrder.Better(new Vector<double>(values[^Vector<double>.Count..]), wide).CopyTo(best);
        return BestOfPairs<TOrder>(best);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double BestOfPairs<TOrder>(ReadOnlySpan<double> values)
        where TOrder : struct, IOrder
    {
        Vector128<double> pair = Vector128.Create(TOrder.Worst);
        ref double first = ref MemoryMarshal.GetReference(values);
        var last = (nuint)(values.Length - Vector128<double>.Count); // callers pass at least two values
        for (nuint i = 0; i < last; i += (nuint)Vector128<double>.Count)
        {
            pair = TOrder.Better(Vector128.LoadUnsafe(ref first, i), pair);
        }

        pair = TOrder.Better(Vector128.LoadUnsafe(ref first, last), pair);
        return TOrder.Better(Vector128.Shuffle(pair, Vector128.Create(1L, 0)), pair).ToScalar();
    }

    // A NaN never wins a comparison.
    private readonly struct Descending : IOrder
    {
        public static double Worst => double.NegativeInfinity;

        public static bool IsBetter(double value, double best) => value > best;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector128<double> Better(Vector128<double> values, Vector128<double> best) =>
            Sse2.IsSupported ? Sse2.Max(values, best) : Vector128.ConditionalSelect(Vector128.GreaterThan(values, best), values, best);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector<double> Better(Vector<double> values, Vector<double> best) =>
            Vector.ConditionalSelect(Vector.GreaterThan(values, best), values, best);
    }

    private readonly struct Ascending : IOrder
    {
        public static double Worst => double.PositiveInfinity;

        public static bool IsBetter(double value, double best) => value < best;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector128<double> Better(Vector128<double> values, Vector128<double> best) =>
            Sse2.IsSupported ? Sse2.Min(values, best) : Vector128.ConditionalSelect(Vector128.LessThan(values, best), values, best);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector<double> Better(Vector<double> values, Vector<double> best) =>
            Vector.ConditionalSelect(Vector.LessThan(values, best), values, best);
    }
}
