using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Trends;

/// <summary><c>deriv</c>: the slope per second of the least-squares line through the samples.</summary>
internal readonly struct DerivKernel : ISlidingKernel<TrendSummary>
{
    /// <inheritdoc/>
    public static bool TryEvaluate(in SampleWindow window, out double result)
    {
        result = 0;
        if (window.Values.Length < 2)
        {
            return false;
        }

        (result, _) = LinearRegression.Of(window, OriginMs(window));
        return true;
    }

    /// <inheritdoc/>
    public static bool TryEvaluate(in SampleWindow window, TrendSummary summary, Sample reference, out double result)
    {
        result = 0;
        if (window.Values.Length < 2 || !LinearRegression.TryOf(window, summary, reference, OriginMs(window), out TrendLine line))
        {
            return false;
        }

        result = line.Slope;
        return line.HasExactSlope;
    }

    // Any origin is valid; one near the samples keeps the sums small.
    private static long OriginMs(in SampleWindow window) => Timestamps.ToMilliseconds(window.TimestampsNs[0]);
}
