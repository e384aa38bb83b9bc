using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Trends;

/// <summary>The sums needed for a least-squares fit of consecutive samples, with seconds x and values y relative to a reference sample.</summary>
/// <param name="X">The sum of x.</param>
/// <param name="XX">The sum of x².</param>
/// <param name="Y">The sum of y.</param>
/// <param name="XY">The sum of xy.</param>
/// <param name="Spread">The sum of |y|; 0 if all values are equal.</param>
internal readonly record struct TrendSummary(double X, double XX, double Y, double XY, double Spread) : IWindowSummary<TrendSummary>
{
    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TrendSummary Of(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Sample reference)
    {
        // Sum in milliseconds, which are integers, and divide once instead of per sample.
        long referenceMs = Timestamps.ToMilliseconds(reference.TimestampNs);
        (double x, double xx, double y, double xy, double spread) = (0, 0, 0, 0, 0);
        for (int i = 0; i < values.Length; i++)
        {
            double ms = Timestamps.ToMilliseconds(timestampsNs[i]) - referenceMs;
            double difference = values[i] - reference.Value;
            x += ms;
            xx += ms * ms;
            y += difference;
            xy += ms * difference;
            spread += Math.Abs(difference);
        }

        return new TrendSummary(x / 1e3, xx / 1e6, y, xy / 1e3, spread);
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static TrendSummary Join(TrendSummary earlier, TrendSummary later) => new(
        earlier.X + later.X, earlier.XX + later.XX, earlier.Y + later.Y, earlier.XY + later.XY, earlier.Spread + later.Spread);
}
