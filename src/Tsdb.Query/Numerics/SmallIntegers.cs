using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Tsdb.Model.Reading;

namespace Tsdb.Query.Numerics;

/// <summary>
/// Operations on doubles that are integers of magnitude at most <see cref="ColumnRun.LargestSmallInteger"/>, excluding -0, as in most series. Their sums are
/// exact, so they can be reordered and subtracted.
/// </summary>
internal static class SmallIntegers
{
    /// <summary>The maximum count for which all sums and their differences are exact.</summary>
    public const int MaxSummands = 1 << 21;

    private const double Shift = 3L << 51; // adding it rounds a small number to an integer

    /// <summary>Returns true if all values are small integers.</summary>
    public static bool AreAll(ReadOnlySpan<double> values)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(values);
        foreach (Vector<double> lane in lanes)
        {
            if (!AreAll(lane))
            {
                return false;
            }
        }

        foreach (double value in values[(lanes.Length * Vector<double>.Count)..])
        {
            if (!AreAll(new Vector<double>(value)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The sum of small integers.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Sum(ReadOnlySpan<double> integers)
    {
        double sum = 0;
        if (integers.Length >= 4 * Vector<double>.Count)
        {
            sum = SumOfLanes(ref integers);
        }

        foreach (double integer in integers)
        {
            sum += integer;
        }

        return sum;
    }

    /// <summary>Computes inclusive prefix sums of small integers.</summary>
    /// <param name="integers">The numbers.</param>
    /// <param name="sums">Receives the sums; may alias the input.</param>
    public static void RunningSums(ReadOnlySpan<double> integers, Span<double> sums)
    {
        int next = 0;
        Vector256<double> before = Vector256<double>.Zero;
        if (Vector256.IsHardwareAccelerated)
        {
            ReadOnlySpan<Vector256<double>> lanes = MemoryMarshal.Cast<double, Vector256<double>>(integers);
            Span<Vector256<double>> sumLanes = MemoryMarshal.Cast<double, Vector256<double>>(sums)[..lanes.Length];
            for (int i = 0; i < lanes.Length; i++)
            {
                // An out-of-range shuffle index yields 0. Only the last addition depends on the previous four values.
                Vector256<double> four = lanes[i];
                four += Vector256.Shuffle(four, Vector256.Create(4L, 0, 4, 2));
                four += Vector256.Shuffle(four, Vector256.Create(4L, 4, 1, 1));
                sumLanes[i] = before + four;
                before += Vector256.Shuffle(four, Vector256.Create(3L, 3, 3, 3));
            }

            next = lanes.Length * Vector256<double>.Count;
        }

        for (double sum = before.ToScalar(); next < integers.Length; next++)
        {
            sums[next] = sum += integers[next];
        }
    }

    // A non-integer does not survive adding and subtracting Shift.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool AreAll(Vector<double> values) => Vector.AllWhereAllBitsSet(
        Vector.Equals(Vector.AsVectorInt64(values + new Vector<double>(Shift) - new Vector<double>(Shift)), Vector.AsVectorInt64(values))
        & Vector.LessThanOrEqual(Vector.Abs(values), new Vector<double>(ColumnRun.LargestSmallInteger)));

    // Uses 4 independent accumulators to hide addition latency. Leaves the remainder that does not fill a vector.
    private static double SumOfLanes(ref ReadOnlySpan<double> integers)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(integers);
        integers = integers[(lanes.Length * Vector<double>.Count)..];
        Vector<double> a = default, b = default, c = default, d = default;
        for (; lanes.Length >= 4; lanes = lanes[4..])
        {
            (a, b, c, d) = (a + lanes[0], b + lanes[1], c + lanes[2], d + lanes[3]);
        }

        foreach (Vector<double> lane in lanes)
        {
            a += lane;
        }

        return Vector.Sum(a + b + c + d);
    }
}
