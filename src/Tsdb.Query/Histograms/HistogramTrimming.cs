namespace Tsdb.Query.Histograms;

/// <summary>The operators <c>&lt;/</c> and <c>&gt;/</c>, which keep the part of a histogram below or above a value.</summary>
internal static class HistogramTrimming
{
    /// <summary>Trims a histogram. The sum cannot be split exactly, so it is re-estimated from the remaining buckets.</summary>
    /// <param name="histogram">The histogram.</param>
    /// <param name="cut">The cut point.</param>
    /// <param name="keepsLower">True to keep the part below the cut.</param>
    /// <returns>The trimmed histogram, or the same instance if nothing is removed.</returns>
    public static Histogram Apply(Histogram histogram, double cut, bool keepsLower)
    {
        double sum = 0;
        double count = 0;
        bool isCut = false;
        Buckets positive = Trim(histogram.Positive, index => histogram.HasCustomBounds
            ? BucketPart.OfLinear(LowerOf(index), BucketBounds.UpperOf(histogram, index), cut, keepsLower)
            : BucketPart.OfExponential(LowerOf(index), BucketBounds.UpperOf(histogram, index), cut, keepsLower));
        Buckets negative = Trim(histogram.Negative, index =>
        {
            BucketPart part = BucketPart.OfExponential(LowerOf(index), BucketBounds.UpperOf(histogram, index), -cut, !keepsLower);
            return part with { Middle = -part.Middle };
        });
        double zeroCount = 0;
        if (histogram.ZeroCount != 0)
        {
            // If all other observations are on one side of zero, assume that the zero bucket's are too.
            double lower = histogram.Positive.IsPopulated && !histogram.Negative.IsPopulated ? 0 : -histogram.ZeroThreshold;
            double upper = histogram.Negative.IsPopulated && !histogram.Positive.IsPopulated ? 0 : histogram.ZeroThreshold;
            zeroCount = Take(BucketPart.OfLinear(lower, upper, cut, keepsLower), histogram.ZeroCount);
        }

        return !isCut ? histogram : histogram with { Count = count, Sum = sum, ZeroCount = zeroCount, Positive = positive, Negative = negative };

        double LowerOf(int index) => BucketBounds.UpperOf(histogram, index - 1);

        Buckets Trim(Buckets buckets, Func<int, BucketPart> partOf)
        {
            double[] counts = new double[buckets.Counts.Length];
            for (int i = 0; i < counts.Length; i++)
            {
                counts[i] = buckets.Counts[i] == 0 ? 0 : Take(partOf(buckets.Indexes[i]), buckets.Counts[i]);
            }

            return new Buckets(buckets.Indexes, counts);
        }

        double Take(BucketPart part, double whole)
        {
            double kept = part.Share * whole;
            isCut |= part.IsCut;
            count += kept;
            sum += kept == 0 ? 0 : kept * part.Middle;
            return kept;
        }
    }
}
