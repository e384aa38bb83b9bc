using System.Numerics;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Merges the rows of several series by time.</summary>
internal static class TimeOrder
{
    /// <summary>The memory that a row needs for it.</summary>
    public const int BytesPerRow = 2 * (sizeof(long) + sizeof(int));

    /// <summary>Returns the times of all rows in ascending order, with the series of each. Rows of one time are in the order of their series.</summary>
    /// <remarks>A stable radix sort, which unlike a heap takes the same time for any number of series.</remarks>
    public static (long[] TimesNs, int[] Series) Of(IReadOnlyList<ReadOnlyMemory<long>> series, int count)
    {
        (long[] timesNs, int[] owners) = (GC.AllocateUninitializedArray<long>(count), GC.AllocateUninitializedArray<int>(count));
        (long minNs, long maxNs) = (long.MaxValue, long.MinValue);
        for (int index = 0, at = 0; index < series.Count; at += series[index++].Length)
        {
            ReadOnlySpan<long> own = series[index].Span;
            own.CopyTo(timesNs.AsSpan(at));
            owners.AsSpan(at, own.Length).Fill(index);
            (minNs, maxNs) = (Math.Min(minNs, own[0]), Math.Max(maxNs, own[^1]));
        }

        if (series.Count == 1 || minNs == maxNs)
        {
            return (timesNs, owners);
        }

        (long[] otherTimesNs, int[] otherOwners) = (GC.AllocateUninitializedArray<long>(count), GC.AllocateUninitializedArray<int>(count));
        int digitBits = Math.Clamp(BitOperations.Log2((uint)count), 4, 11);
        int[] starts = new int[1 << digitBits];
        for (int shift = 0; shift <= BitOperations.Log2((ulong)(maxNs - minNs)); shift += digitBits)
        {
            Distribute(timesNs, owners, otherTimesNs, otherOwners, starts, minNs, shift);
            (timesNs, owners, otherTimesNs, otherOwners) = (otherTimesNs, otherOwners, timesNs, owners);
        }

        return (timesNs, owners);
    }

    private static void Distribute(long[] timesNs, int[] owners, long[] toTimesNs, int[] toOwners, int[] starts, long minNs, int shift)
    {
        int mask = starts.Length - 1;
        Array.Clear(starts);
        foreach (long timeNs in timesNs)
        {
            starts[(int)((timeNs - minNs) >>> shift) & mask]++;
        }

        for (int digit = 0, start = 0; digit < starts.Length; digit++)
        {
            (starts[digit], start) = (start, start + starts[digit]);
        }

        for (int i = 0; i < timesNs.Length; i++)
        {
            int to = starts[(int)((timesNs[i] - minNs) >>> shift) & mask]++;
            (toTimesNs[to], toOwners[to]) = (timesNs[i], owners[i]);
        }
    }
}
