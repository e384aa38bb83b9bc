using Tsdb.Query.Histograms;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>Fractions of native histograms, interpolated within a bucket: the inverse of <see cref="NativeQuantile"/>.</summary>
internal sealed class NativeFraction
{
    private readonly List<BucketSpan> _buckets = [];

    /// <summary>The fraction of observations between two bounds. NaN observations are never included.</summary>
    /// <returns>NaN if there are no observations or a bound is NaN; 0 if the lower bound exceeds the upper.</returns>
    public double Of(double lower, double upper, Histogram histogram)
    {
        if (histogram.Count == 0 || double.IsNaN(lower) || double.IsNaN(upper))
        {
            return double.NaN;
        }

        if (lower >= upper)
        {
            return 0;
        }

        BucketSpan.List(histogram, _buckets);
        return (Math.Min(RankOf(upper, histogram), histogram.Count) - Math.Min(RankOf(lower, histogram), histogram.Count)) / histogram.Count;
    }

    // The number of observations below a value.
    private double RankOf(double value, Histogram histogram)
    {
        double rank = 0;
        foreach (BucketSpan found in _buckets)
        {
            BucketSpan bucket = !histogram.HasCustomBounds ? NativeQuantile.OnOneSide(found, histogram)
                : double.IsNegativeInfinity(found.Lower) && found.Upper > 0 ? found with { Lower = 0 }
                : found;
            if (bucket.Lower >= value)
            {
                return rank;
            }

            if (bucket.Upper > value)
            {
                return rank + (bucket.Count * FractionBelow(value, bucket, histogram.HasCustomBounds || bucket.TouchesZero));
            }

            rank += bucket.Count;
        }

        return rank;
    }

    private static double FractionBelow(double value, BucketSpan bucket, bool isLinear)
    {
        if (double.IsInfinity(bucket.Upper - bucket.Lower))
        {
            return double.IsNegativeInfinity(bucket.Lower) ? 1 : 0; // the distribution within an unbounded bucket is unknown
        }

        if (isLinear)
        {
            return (value - bucket.Lower) / (bucket.Upper - bucket.Lower);
        }

        double lower = Math.Log2(Math.Abs(bucket.Lower));
        double upper = Math.Log2(Math.Abs(bucket.Upper));
        double logValue = Math.Log2(Math.Abs(value));
        return value > 0 ? (logValue - lower) / (upper - lower) : 1 - ((logValue - upper) / (lower - upper));
    }
}
