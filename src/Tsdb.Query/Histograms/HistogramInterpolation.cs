namespace Tsdb.Query.Histograms;

/// <summary>Linear interpolation between two histogram samples.</summary>
internal static class HistogramInterpolation
{
    /// <summary>The histogram at a time between two samples.</summary>
    /// <param name="earlier">The earlier sample.</param>
    /// <param name="later">The later sample.</param>
    /// <param name="share">The position of the time between the two samples, as a fraction.</param>
    /// <param name="isCounter">True to treat a reset between the samples as a restart from zero at the earlier one.</param>
    /// <returns>Null when only one of them has custom bounds.</returns>
    public static Histogram? At(Histogram earlier, Histogram later, double share, bool isCounter)
    {
        if (isCounter && earlier.HasCustomBounds == later.HasCustomBounds && HistogramResets.IsBetween(earlier, later))
        {
            return HistogramArithmetic.Multiply(later, share);
        }

        Histogram? change = HistogramArithmetic.Combine(later, earlier, -1, out _);
        return change is null ? null
            : HistogramArithmetic.Combine(earlier, HistogramArithmetic.Multiply(change, share), 1, out _)! with { ResetHint = later.ResetHint };
    }
}
