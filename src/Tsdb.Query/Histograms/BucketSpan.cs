namespace Tsdb.Query.Histograms;

/// <summary>A populated bucket of a histogram, whatever its schema.</summary>
/// <param name="Lower">Its lower bound.</param>
/// <param name="Upper">Its upper bound.</param>
/// <param name="Count">Its observations.</param>
/// <param name="IncludesLower">True if the lower bound is inclusive.</param>
/// <param name="IncludesUpper">True if the upper bound is inclusive.</param>
internal readonly record struct BucketSpan(double Lower, double Upper, double Count, bool IncludesLower, bool IncludesUpper)
{
    /// <summary>True if the bucket contains or borders zero.</summary>
    public bool TouchesZero => Lower <= 0 && Upper >= 0;

    /// <summary>Lists the populated buckets of a histogram from the lowest to the highest.</summary>
    /// <param name="histogram">The histogram.</param>
    /// <param name="into">Receives the buckets; cleared first.</param>
    public static void List(Histogram histogram, List<BucketSpan> into)
    {
        into.Clear();
        double threshold = histogram.ZeroThreshold;
        Buckets negative = histogram.Negative;
        for (int i = negative.Indexes.Length - 1; i >= 0; i--)
        {
            if (negative.Counts[i] != 0)
            {
                double upper = Math.Min(-BucketBounds.UpperOf(histogram.Schema, negative.Indexes[i] - 1), -threshold);
                into.Add(new BucketSpan(-BucketBounds.UpperOf(histogram.Schema, negative.Indexes[i]), upper, negative.Counts[i], true, false));
            }
        }

        if (histogram.ZeroCount > 0) // as in Prometheus, a negative count here is omitted
        {
            into.Add(new BucketSpan(-threshold, threshold, histogram.ZeroCount, true, true));
        }

        Buckets positive = histogram.Positive;
        for (int i = 0; i < positive.Indexes.Length; i++)
        {
            if (positive.Counts[i] != 0)
            {
                int index = positive.Indexes[i];
                double lower = BucketBounds.UpperOf(histogram, index - 1);
                into.Add(new BucketSpan(
                    histogram.HasCustomBounds ? lower : Math.Max(lower, threshold),
                    BucketBounds.UpperOf(histogram, index),
                    positive.Counts[i],
                    IncludesLower: histogram.HasCustomBounds && index == 0,
                    IncludesUpper: true));
            }
        }
    }
}
