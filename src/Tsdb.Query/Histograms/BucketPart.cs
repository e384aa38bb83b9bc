namespace Tsdb.Query.Histograms;

/// <summary>The remainder of a bucket that is cut at a value.</summary>
/// <param name="Share">The fraction of observations kept.</param>
/// <param name="Middle">Their assumed value.</param>
/// <param name="IsCut">True if part of the bucket was removed or its midpoint changed.</param>
internal readonly record struct BucketPart(double Share, double Middle, bool IsCut)
{
    private static readonly BucketPart Nothing = new(0, 0, true);

    /// <summary>Cuts an exponential bucket, assuming a log-uniform distribution.</summary>
    /// <param name="lower">The magnitude of the lower bound.</param>
    /// <param name="upper">The magnitude of the upper bound.</param>
    /// <param name="cut">The magnitude of the cut point.</param>
    /// <param name="keepsLower">True to keep the part with the smaller magnitude.</param>
    public static BucketPart OfExponential(double lower, double upper, double cut, bool keepsLower)
    {
        if (keepsLower ? upper <= cut : lower >= cut)
        {
            return new BucketPart(1, Math.Sqrt(lower) * Math.Sqrt(upper), false);
        }

        if (keepsLower ? lower >= cut : upper <= cut)
        {
            return Nothing;
        }

        double below = (Math.Log2(cut) - Math.Log2(lower)) / (Math.Log2(upper) - Math.Log2(lower));
        return keepsLower
            ? new BucketPart(below, Math.Sqrt(lower) * Math.Sqrt(cut), true)
            : new BucketPart(1 - below, Math.Sqrt(cut) * Math.Sqrt(upper), true);
    }

    /// <summary>Cuts the zero bucket or a custom bucket, assuming a uniform distribution.</summary>
    /// <param name="lower">The lower bound.</param>
    /// <param name="upper">The upper bound.</param>
    /// <param name="cut">The cut point.</param>
    /// <param name="keepsLower">True to keep the part below the cut.</param>
    public static BucketPart OfLinear(double lower, double upper, double cut, bool keepsLower)
    {
        if (double.IsInfinity(lower) || double.IsInfinity(upper))
        {
            return OfUnbounded(lower, upper, cut, keepsLower);
        }

        if (keepsLower ? upper <= cut : lower >= cut)
        {
            return new BucketPart(1, (lower + upper) / 2, false);
        }

        if (keepsLower ? lower >= cut : upper <= cut)
        {
            return Nothing;
        }

        double below = (cut - lower) / (upper - lower);
        return keepsLower
            ? new BucketPart(below, (lower + cut) / 2, true)
            : new BucketPart(1 - below, (cut + upper) / 2, true);
    }

    // The distribution within an unbounded bucket is unknown. It is kept whole if its infinite side is kept, and dropped otherwise. A lowest bucket with a
    // positive upper bound starts at 0.
    private static BucketPart OfUnbounded(double lower, double upper, double cut, bool keepsLower)
    {
        bool isWhole = keepsLower ? upper <= cut : lower >= cut;
        bool isRemoved = !isWhole && (keepsLower ? lower >= cut : upper <= cut);
        if (isRemoved || (!isWhole && double.IsInfinity(lower) && double.IsInfinity(upper)))
        {
            return Nothing;
        }

        if (double.IsPositiveInfinity(upper))
        {
            double middle = double.IsInfinity(lower) ? 0 : lower;
            return isWhole ? new BucketPart(1, middle, false) : keepsLower ? Nothing : new BucketPart(1, cut, true);
        }

        if (upper > 0)
        {
            return cut < 0 && !isWhole ? Nothing : OfLinear(0, upper, cut, keepsLower);
        }

        return isWhole ? new BucketPart(1, upper, false) : keepsLower ? new BucketPart(1, cut, true) : Nothing;
    }
}
