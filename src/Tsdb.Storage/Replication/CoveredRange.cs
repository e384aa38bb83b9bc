using Tsdb.Model.Time;

namespace Tsdb.Storage.Replication;

/// <summary>The samples of some series in a range.</summary>
internal sealed record CoveredRange(SeriesCover Series, TimeRange Range)
{
    /// <summary>Joins sorted, disjoint ranges with their nearest neighbors until few enough remain. The result covers at least as much.</summary>
    public static void Shorten(List<CoveredRange> ranges, int maxCount, int maxValues)
    {
        HashSet<int> joined = [.. Enumerable.Range(0, ranges.Count).Skip(1).OrderBy(i => ranges[i].GapAfter(ranges[i - 1])).Take(ranges.Count - maxCount)];
        foreach (int i in joined.OrderDescending())
        {
            ranges[i - 1] = ranges[i - 1].Union(ranges[i], maxValues);
            ranges.RemoveAt(i);
        }
    }

    public Int128 GapAfter(CoveredRange earlier) => (Int128)Range.MinTimeNs - earlier.Range.MaxTimeNs;

    public CoveredRange Union(CoveredRange other, int maxValues) => new(Series.Union(other.Series, maxValues), Range.Hull(other.Range));
}
