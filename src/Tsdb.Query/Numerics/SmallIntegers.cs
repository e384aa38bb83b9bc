using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Tsdb.Model.Reading;

namespace Tsdb.Query.Numerics;

/// <summary>
/// Doubles that are whole numbers of at most <see cref="ColumnRun.LargestSmallInteger"/> in magnitude, and not -0, as those of most series are. Adding them
/// rounds nothing, so their sums have the same bits in any order, and may be subtracted from each other.
/// </summary>
internal static class SmallIntegers
{
    /// <summary>Of so many, no sum leaves the whole numbers that a double holds, nor does one of their differences.</summary>
    public const int MostSummands = 1 << 21;

    private const double Shift = 3L << 51; // so large that the last bit of its sum with a small number stands for 1

    /// <summary>Says whether all values are such.</summary>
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

    /// <summary>The sum of whole numbers.</summary>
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

    /// <summary>Gives each place the sum of the whole numbers up to it, its own included.</summary>
    /// <param name="integers">The numbers.</param>
    /// <param name="sums">As many; may be the same memory.</param>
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
                // An index beyond the vector gives 0. Only the last addition waits for the four numbers before.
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

    // Anything else comes back changed from being shifted.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool AreAll(Vector<double> values) => Vector.AllWhereAllBitsSet(
        Vector.Equals(Vector.AsVectorInt64(values + new Vector<double>(Shift) - new Vector<double>(Shift)), Vector.AsVectorInt64(values))
        & Vector.LessThanOrEqual(Vector.Abs(values), new Vector<double>(ColumnRun.LargestSmallInteger)));

    // Four sums side by side, as each addition waits for the one before. Leaves the numbers that fill no vector.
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
