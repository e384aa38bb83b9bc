using Tsdb.Query.Histograms;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>Summary statistics of a native histogram.</summary>
internal static class HistogramStatistics
{
    public static double Average(Histogram histogram) => histogram.Sum / histogram.Count;

    /// <summary>The variance, assuming that observations are at their bucket's midpoint.</summary>
    public static double Variance(Histogram histogram)
    {
        double mean = Average(histogram);
        var buckets = new List<BucketSpan>();
        BucketSpan.List(histogram, buckets);
        var squares = default(CompensatedSum);
        foreach (BucketSpan bucket in buckets)
        {
            double distance = MiddleOf(bucket, histogram.HasCustomBounds) - mean;
            squares.Add(bucket.Count * distance * distance);
        }

        return squares.Total / histogram.Count;
    }

    private static double MiddleOf(BucketSpan bucket, bool isCustom) =>
        isCustom ? (bucket.Lower + bucket.Upper) / 2
        : bucket.TouchesZero ? 0
        : bucket.Upper < 0 ? -Math.Sqrt(bucket.Lower * bucket.Upper)
        : Math.Sqrt(bucket.Lower * bucket.Upper);
}
