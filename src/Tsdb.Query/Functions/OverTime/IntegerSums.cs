using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Sums of any stretch of a series whose values are whole numbers, each at the cost of one subtraction. Used by one thread.</summary>
/// <remarks>
/// Adding such numbers rounds nothing, so a compensated sum of them in any order has the same bits. Held to numbers so small that no sum leaves the
/// whole numbers a double holds. Its memory counts against the query until that is over.
/// </remarks>
internal sealed class IntegerSums
{
    private const double LargestMagnitude = 1L << 31;
    private const int MostValues = 1 << 22; // times the largest magnitude: 2^53
    private const double Shift = 3L << 51;  // so large that the last bit of its sum with a number of a few digits stands for 1
    private static readonly long ShiftBits = BitConverter.DoubleToInt64Bits(Shift);

    private long[] _sums = []; // of the values before each index

    /// <summary>The sum of some values, for those that are in one window only; false as for <see cref="TrySumOverlapping"/>.</summary>
    public static bool TrySum(ReadOnlySpan<double> values, out double sum)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(values);
        Vector<long> isExact = Vector<long>.AllBitsSet;
        Vector<long> sums = Vector<long>.Zero;
        foreach (Vector<double> value in lanes)
        {
            sums += Convert(value, ref isExact);
        }

        long total = Vector.Sum(sums);
        bool isWhole = values.Length <= MostValues && isExact == Vector<long>.AllBitsSet;
        foreach (double value in values[(lanes.Length * Vector<double>.Count)..])
        {
            isWhole &= TryConvert(value, out long number);
            total += number;
        }

        sum = total;
        return isWhole;
    }

    /// <summary>The sums of the windows [first, end); false when a value is not a small whole number, or is -0, whose sign sums may have to keep.</summary>
    public bool TrySumOverlapping(ReadOnlySpan<double> values, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results, QueryBudget budget)
    {
        if (values.Length > MostValues)
        {
            return false;
        }

        if (_sums.Length <= values.Length)
        {
            int length = Math.Max(values.Length + 1, _sums.Length * 2);
            budget.Take(0, (long)length * sizeof(long));
            _sums = new long[length];
        }

        Span<long> sums = _sums.AsSpan(1, values.Length);
        if (!TryConvert(values, sums))
        {
            return false;
        }

        long sum = 0;
        foreach (ref long value in sums)
        {
            sum += value;
            value = sum;
        }

        long[] before = _sums;
        for (int step = 0; step < results.Length; step++)
        {
            results[step] = before[end[step]] - before[first[step]];
        }

        return true;
    }

    private static bool TryConvert(ReadOnlySpan<double> values, Span<long> numbers)
    {
        ReadOnlySpan<Vector<double>> valueLanes = MemoryMarshal.Cast<double, Vector<double>>(values);
        Span<Vector<long>> numberLanes = MemoryMarshal.Cast<long, Vector<long>>(numbers);
        Vector<long> isExact = Vector<long>.AllBitsSet;
        for (int i = 0; i < valueLanes.Length; i++)
        {
            numberLanes[i] = Convert(valueLanes[i], ref isExact);
        }

        if (isExact != Vector<long>.AllBitsSet)
        {
            return false;
        }

        for (int i = valueLanes.Length * Vector<double>.Count; i < values.Length; i++)
        {
            if (!TryConvert(values[i], out numbers[i]))
            {
                return false;
            }
        }

        return true;
    }

    // A small whole number is the lower bits of its shifted self; others come back changed.
    private static bool TryConvert(double value, out long number)
    {
        double shifted = value + Shift;
        number = BitConverter.DoubleToInt64Bits(shifted) - ShiftBits;
        return BitConverter.DoubleToInt64Bits(shifted - Shift) == BitConverter.DoubleToInt64Bits(value) && Math.Abs(value) <= LargestMagnitude;
    }

    // As above, many at once: clears the lanes of those that are not exact.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<long> Convert(Vector<double> value, ref Vector<long> isExact)
    {
        var shift = new Vector<double>(Shift);
        Vector<double> shifted = value + shift;
        isExact &= Vector.Equals(Vector.AsVectorInt64(shifted - shift), Vector.AsVectorInt64(value))
            & Vector.LessThanOrEqual(Vector.Abs(value), new Vector<double>(LargestMagnitude));
        return Vector.AsVectorInt64(shifted) - Vector.AsVectorInt64(shift);
    }
}
