namespace Tsdb.Tables.Time;

/// <summary>Searches strictly ascending timestamps.</summary>
internal static class SortedTimes
{
    public static int CountBefore(this ReadOnlySpan<long> timesNs, long boundNs) =>
        timesNs.IsEmpty || timesNs[0] >= boundNs ? 0 : timesNs.BinarySearch(boundNs) is var index && index < 0 ? ~index : index;

    /// <summary>Includes the bound.</summary>
    public static int CountUpTo(this ReadOnlySpan<long> timesNs, long boundNs) =>
        timesNs.IsEmpty || timesNs[^1] <= boundNs ? timesNs.Length : timesNs.CountBefore(boundNs + 1);
}
