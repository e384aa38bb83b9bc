using System.Numerics;

namespace Tsdb.Tables.Ordering;

/// <summary>Merges the rows of several series by time.</summary>
/// <remarks>A stable radix sort from the highest digit. Unlike a heap, it takes the same time for any number of series: usually two passes.</remarks>
internal static class TimeOrder
{
    private const int MaxInsertedRows = 16;
    private const int MaxDigitBits = 11;

    /// <summary>Sorts the numbers of rows by their times. Those of one time keep their order.</summary>
    /// <param name="rows">The numbers.</param>
    /// <param name="timesNs">The times of all rows.</param>
    /// <param name="spare">A buffer as long as the numbers.</param>
    /// <param name="onPass">Called with the number of rows before each pass. It may throw to cancel the sort.</param>
    public static void Sort(Span<int> rows, ReadOnlySpan<long> timesNs, Span<int> spare, Action<int>? onPass = null)
    {
        if (rows.Length > MaxInsertedRows)
        {
            Distribute(rows, timesNs, spare, onPass);
        }

        // Each row is now near its place.
        for (int i = 1; i < rows.Length; i++)
        {
            (int row, int at) = (rows[i], i);
            for (long timeNs = timesNs[row]; at > 0 && timesNs[rows[at - 1]] > timeNs; at--)
            {
                rows[at] = rows[at - 1];
            }

            rows[at] = row;
        }
    }

    private static void Distribute(Span<int> rows, ReadOnlySpan<long> timesNs, Span<int> spare, Action<int>? onPass)
    {
        onPass?.Invoke(rows.Length);
        (long minNs, long maxNs, bool isSorted) = (long.MaxValue, long.MinValue, true);
        foreach (int row in rows)
        {
            isSorted &= timesNs[row] >= maxNs;
            (minNs, maxNs) = (Math.Min(minNs, timesNs[row]), Math.Max(maxNs, timesNs[row]));
        }

        if (isSorted)
        {
            return;
        }

        int digitBits = Math.Min(BitOperations.Log2((uint)rows.Length) + 2, MaxDigitBits);
        int shift = Math.Max(0, BitOperations.Log2((ulong)(maxNs - minNs)) + 1 - digitBits);
        Span<int> places = stackalloc int[(int)((maxNs - minNs) >>> shift) + 1];
        places.Clear();
        foreach (int row in rows)
        {
            places[(int)((timesNs[row] - minNs) >>> shift)]++;
        }

        for (int digit = 0, start = 0; digit < places.Length; digit++)
        {
            (places[digit], start) = (start, start + places[digit]);
        }

        rows.CopyTo(spare);
        foreach (int row in spare[..rows.Length])
        {
            rows[places[(int)((timesNs[row] - minNs) >>> shift)]++] = row;
        }

        for (int digit = 0, start = 0; digit < places.Length; start = places[digit++])
        {
            if (places[digit] - start > MaxInsertedRows)
            {
                Distribute(rows[start..places[digit]], timesNs, spare, onPass);
            }
        }
    }
}
