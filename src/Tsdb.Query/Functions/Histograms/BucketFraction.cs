namespace Tsdb.Query.Functions.Histograms;

/// <summary>Fractions of classic histograms, interpolated linearly within a bucket: the inverse of <see cref="BucketQuantile"/>.</summary>
internal static class BucketFraction
{
    /// <summary>The fraction of observations between two bounds. Sorts the buckets in place.</summary>
    /// <param name="lower">The lower bound.</param>
    /// <param name="upper">The upper bound.</param>
    /// <param name="buckets">At least one bucket, in any order.</param>
    /// <returns>NaN if there is no +Inf bucket, there are no observations or a bound is NaN; 0 if the lower bound exceeds the upper.</returns>
    public static double Of(double lower, double upper, Span<Bucket> buckets)
    {
        buckets.Sort(static (left, right) => left.UpperBound.CompareTo(right.UpperBound));
        if (!double.IsPositiveInfinity(buckets[^1].UpperBound))
        {
            return double.NaN;
        }

        buckets = BucketQuantile.Coalesce(buckets);
        double count = buckets[^1].Count;
        if (count == 0 || double.IsNaN(lower) || double.IsNaN(upper))
        {
            return double.NaN;
        }

        return lower >= upper ? 0 : (RankOf(upper, buckets) - RankOf(lower, buckets)) / count;
    }

    // The number of observations below a bound. A first bucket with a positive upper bound is assumed to start at 0.
    private static double RankOf(double bound, ReadOnlySpan<Bucket> buckets)
    {
        double total = buckets[^1].Count;
        double start = buckets[0].UpperBound <= 0 ? double.NegativeInfinity : 0;
        double rank = 0;
        foreach (Bucket bucket in buckets)
        {
            if (start >= bound)
            {
                return Math.Min(rank, total);
            }

            if (bucket.UpperBound > bound)
            {
                double within = double.IsNegativeInfinity(start)
                    ? bucket.Count
                    : rank + ((bucket.Count - rank) * (bound - start) / (bucket.UpperBound - start));
                return within > total ? total : within;
            }

            rank = bucket.Count;
            start = bucket.UpperBound;
        }

        return total;
    }
}
