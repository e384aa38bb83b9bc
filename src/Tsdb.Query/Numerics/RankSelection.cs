using System.Numerics;

namespace Tsdb.Query.Numerics;

/// <summary>Quickselect (Hoare, "Algorithm 65: Find", 1961).</summary>
internal static class RankSelection
{
    private const int SortedLength = 16; // at or below this length, sorting is as fast

    /// <summary>
    /// Partitions the values so that the element of a given rank is at its sorted index, with no greater value before it and no smaller value after it.
    /// </summary>
    /// <param name="values">Any values; NaN is below every number.</param>
    /// <param name="rank">The 0-based rank.</param>
    public static void Select(Span<double> values, int rank)
    {
        int low = MoveNaNToFront(values);
        int high = values.Length; // the rank is in [low, high), unless it is that of a NaN
        int rounds = 2 * BitOperations.Log2((uint)values.Length);
        while (low <= rank && high - low > SortedLength && rounds-- > 0)
        {
            double pivot = Median(values[low], values[(low + high) >>> 1], values[high - 1]);
            int firstNotLess = low + MoveLessToFront(values[low..high], pivot);
            if (rank < firstNotLess)
            {
                high = firstNotLess;
                continue;
            }

            // Skip the values equal to the pivot. There is at least one, so each round makes progress.
            low = firstNotLess + MoveLessToFront(values[firstNotLess..high], Math.BitIncrement(pivot));
        }

        if (low <= rank)
        {
            values[low..high].Sort(); // few values remain, or the pivots were consistently bad
        }
    }

    // Branchless partition: the comparison is unpredictable, so always swap and advance the boundary conditionally.
    private static int MoveLessToFront(Span<double> values, double pivot)
    {
        int count = 0;
        for (int i = 0; i < values.Length; i++)
        {
            double value = values[i];
            values[i] = values[count];
            values[count] = value;
            count += value < pivot ? 1 : 0;
        }

        return count;
    }

    private static int MoveNaNToFront(Span<double> values)
    {
        int count = 0;
        for (int i = 0; i < values.Length; i++)
        {
            if (double.IsNaN(values[i]))
            {
                (values[i], values[count]) = (values[count], values[i]);
                count++;
            }
        }

        return count;
    }

    private static double Median(double a, double b, double c) => Math.Max(Math.Min(a, b), Math.Min(Math.Max(a, b), c));
}
