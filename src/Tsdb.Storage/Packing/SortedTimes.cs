using System.Runtime.InteropServices;

namespace Tsdb.Storage.Packing;

/// <summary>Unites the times of a few series.</summary>
internal static class SortedTimes
{
    /// <summary>Appends the distinct ones of some times, ascending.</summary>
    public static void AddDistinct(ReadOnlySpan<long> timesNs, List<long> into)
    {
        int first = into.Count;
        into.AddRange(timesNs);
        Span<long> added = CollectionsMarshal.AsSpan(into)[first..];
        added.Sort();
        int kept = 0;
        foreach (long timeNs in added)
        {
            if (kept == 0 || timeNs != added[kept - 1])
            {
                added[kept++] = timeNs;
            }
        }

        CollectionsMarshal.SetCount(into, first + kept);
    }
}
