using Tsdb.Query.Histograms;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>
/// Quantiles of native histograms. Interpolation is logarithmic within exponential buckets, and linear within the zero bucket and custom buckets.
/// </summary>
internal sealed class NativeQuantile
{
    private readonly List<BucketSpan> _buckets = [];

    /// <summary>The effect of NaN observations on a quantile.</summary>
    public enum Effect : byte
    {
        /// <summary>There are no NaN observations.</summary>
        None,

        /// <summary>NaNs rank above all numbers, so the quantile is skewed higher.</summary>
        Higher,

        /// <summary>The quantile falls among the NaNs.</summary>
        IsNaN,
    }

    /// <summary>The quantile <paramref name="q"/>.</summary>
    /// <param name="q">The quantile.</param>
    /// <param name="histogram">The histogram.</param>
    /// <param name="effect">The effect of NaN observations on the result.</param>
    /// <returns>NaN without observations; -Inf below 0, +Inf above 1.</returns>
    public double Of(double q, Histogram histogram, out Effect effect)
    {
        effect = Effect.None;
        if (q is < 0 or > 1)
        {
            return q < 0 ? double.NegativeInfinity : double.PositiveInfinity;
        }

        if (histogram.Count == 0 || double.IsNaN(q))
        {
            return double.NaN;
        }

        // NaN observations are in no bucket and their number is unknown, so ranks must then be counted from below.
        bool mayHoldNaN = double.IsNaN(histogram.Sum);
        bool isFromBelow = mayHoldNaN || q < 0.5;
        double rank = (isFromBelow ? q : 1 - q) * histogram.Count;
        BucketSpan.List(histogram, _buckets);
        BucketSpan bucket = FindBucket(rank, isFromBelow, out double count);
        if (!histogram.HasCustomBounds)
        {
            bucket = OnOneSide(bucket, histogram);
        }
        else if (double.IsNegativeInfinity(bucket.Lower))
        {
            if (bucket.Upper <= 0)
            {
                return bucket.Upper;
            }

            bucket = bucket with { Lower = 0 };
        }
        else if (double.IsPositiveInfinity(bucket.Upper))
        {
            return bucket.Lower;
        }

        count = Math.Min(count, histogram.Count);
        if (mayHoldNaN)
        {
            effect = count < rank ? Effect.IsNaN : Effect.Higher;
            if (effect == Effect.IsNaN)
            {
                return double.NaN;
            }
        }
        else if (count < rank)
        {
            return bucket.Upper; // possible with negative counts, such as after a subtraction
        }

        double share = (isFromBelow ? rank - (count - bucket.Count) : count - rank) / bucket.Count;
        return histogram.HasCustomBounds || bucket.TouchesZero ? bucket.Lower + ((bucket.Upper - bucket.Lower) * share) : Interpolate(bucket, share);
    }

    /// <summary>Restricts the zero bucket to one side of zero if all other observations are on that side.</summary>
    public static BucketSpan OnOneSide(BucketSpan bucket, Histogram histogram)
    {
        if (!(bucket.Lower < 0 && bucket.Upper > 0))
        {
            return bucket;
        }

        return !histogram.Negative.IsPopulated && histogram.Positive.IsPopulated ? bucket with { Lower = 0 }
            : !histogram.Positive.IsPopulated && histogram.Negative.IsPopulated ? bucket with { Upper = 0 }
            : bucket;
    }

    // The first bucket whose cumulative count reaches the rank, or else the last bucket.
    private BucketSpan FindBucket(double rank, bool isFromBelow, out double count)
    {
        count = 0;
        BucketSpan found = default;
        for (int i = 0; i < _buckets.Count; i++)
        {
            found = _buckets[isFromBelow ? i : _buckets.Count - 1 - i];
            count += found.Count;
            if (count >= rank)
            {
                break;
            }
        }

        return found;
    }

    private static double Interpolate(BucketSpan bucket, double share)
    {
        double lower = Math.Log2(Math.Abs(bucket.Lower));
        double upper = Math.Log2(Math.Abs(bucket.Upper));
        return bucket.Lower > 0 ? Math.Pow(2, lower + ((upper - lower) * share)) : -Math.Pow(2, upper + ((lower - upper) * (1 - share)));
    }
}
