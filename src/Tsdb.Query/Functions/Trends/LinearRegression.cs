using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.Trends;

/// <summary>A least-squares line through samples.</summary>
internal static class LinearRegression
{
    /// <summary>The line's slope per second and its value at <paramref name="originMs"/>. Timestamps are truncated to milliseconds, as in Prometheus.</summary>
    public static (double Slope, double Intercept) Of(in SampleWindow window, long originMs)
    {
        double firstY = window.Values[0];
        if (AreAll(window.Values[1..], firstY))
        {
            return double.IsInfinity(firstY) ? (double.NaN, double.NaN) : (0, firstY);
        }

        var sumX = default(CompensatedSum);
        var sumY = default(CompensatedSum);
        var sumXY = default(CompensatedSum);
        var sumXX = default(CompensatedSum);
        for (int i = 0; i < window.Values.Length; i++)
        {
            double y = window.Values[i];
            double x = SecondsBetween(originMs, window.TimestampsNs[i]);
            sumX.Add(x);
            sumY.Add(y);
            sumXY.Add(x * y);
            sumXX.Add(x * x);
        }

        double n = window.Values.Length;
        double x1 = sumX.Sum + sumX.Compensation;
        double y1 = sumY.Sum + sumY.Compensation;
        double covariance = sumXY.Sum + sumXY.Compensation - (x1 * y1 / n);
        double variance = sumXX.Sum + sumXX.Compensation - (x1 * x1 / n);
        double slope = covariance / variance;
        return (slope, (y1 / n) - (slope * x1 / n));
    }

    /// <summary>The same line from the summary of a window.</summary>
    /// <param name="window">The window, of at least two samples.</param>
    /// <param name="summary">The summary of its samples.</param>
    /// <param name="reference">The sample the summary refers to.</param>
    /// <param name="originMs">The time at which the intercept is evaluated.</param>
    /// <param name="line">The line.</param>
    /// <returns>False if there is an infinite value, because the result then depends on its position.</returns>
    public static bool TryOf(in SampleWindow window, TrendSummary summary, Sample reference, long originMs, out TrendLine line)
    {
        if (summary.Spread == 0 || double.IsNaN(summary.Spread))
        {
            line = summary.Spread == 0 ? new TrendLine(0, reference.Value, 0, 0) : new TrendLine(double.NaN, double.NaN, 0, 0); // all are equal, or one is NaN
            return !double.IsInfinity(reference.Value);
        }

        double n = window.Values.Length;
        double meanX = summary.X / n;
        double meanY = summary.Y / n;
        double variance = summary.XX - (summary.X * meanX);
        double slope = (summary.XY - (summary.X * meanY)) / variance;
        double intercept = reference.Value + meanY - (slope * (SecondsBetween(originMs, reference.TimestampNs) + meanX));

        // Estimate the rounding error of both methods. The direct one measures x from the origin and y from 0; the summary's sums are uncompensated but
        // smaller.
        double first = SecondsBetween(originMs, window.TimestampsNs[0]);
        double last = SecondsBetween(originMs, window.TimestampsNs[^1]);
        double reach = Math.Max(Math.Abs(first), Math.Abs(last));
        double size = reach * ((n * (Math.Abs(reference.Value) + Math.Abs(slope * reach))) + summary.Spread);
        double ownSize = (last - first) * summary.Spread * TrendLine.PlainSums;
        line = new TrendLine(slope, intercept, Math.Max(size, ownSize) / variance, reach);
        return double.IsFinite(line.SlopeSize);
    }

    private static bool AreAll(ReadOnlySpan<double> values, double expected)
    {
        foreach (double value in values)
        {
            if (value != expected)
            {
                return false;
            }
        }

        return true;
    }

    private static double SecondsBetween(long originMs, long timestampNs) => (Timestamps.ToMilliseconds(timestampNs) - originMs) / 1000.0;
}
