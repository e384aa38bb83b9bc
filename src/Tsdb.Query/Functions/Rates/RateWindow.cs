using System.Runtime.CompilerServices;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The timestamp-derived inputs of <c>rate</c> for one window.</summary>
/// <remarks>
/// If the outermost sample is within 1.1 times the average spacing of an edge, the series is extrapolated to that edge; otherwise by half a spacing.
/// </remarks>
/// <param name="First">Index of the first sample.</param>
/// <param name="Last">Index of the last sample.</param>
/// <param name="Sampled">Seconds from the first sample to the last.</param>
/// <param name="ToStart">Seconds to extrapolate before the first sample.</param>
/// <param name="ToEnd">Seconds to extrapolate after the last sample.</param>
internal readonly record struct RateWindow(int First, int Last, double Sampled, double ToStart, double ToEnd)
{
    /// <summary>The geometry of a window of at least two samples.</summary>
    /// <param name="first">Index of the first sample.</param>
    /// <param name="last">Index of the last sample.</param>
    /// <param name="firstNs">Time of the first sample.</param>
    /// <param name="lastNs">Time of the last sample.</param>
    /// <param name="startNs">The exclusive start of the window.</param>
    /// <param name="endNs">The inclusive end of the window.</param>
    public static RateWindow Of(int first, int last, long firstNs, long lastNs, long startNs, long endNs)
    {
        double toStart = RateGeometry.Seconds(firstNs - startNs);
        double toEnd = RateGeometry.Seconds(endNs - lastNs);
        double sampled = RateGeometry.Seconds(lastNs - firstNs);
        double spacing = sampled / (last - first);
        double threshold = spacing * 1.1;
        return new RateWindow(
            first, last, sampled, toStart >= threshold ? spacing / 2 : toStart, toEnd >= threshold ? spacing / 2 : toEnd);
    }

    /// <summary>Extrapolates the change between the first and last samples to the whole window, divided by <paramref name="divisor"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double Extrapolate(double change, double firstValue, bool isCounter, double divisor) =>
        change * Factor(change, firstValue, isCounter, divisor);

    /// <summary>The extrapolation factor; the arguments are those of <see cref="Extrapolate"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double Factor(double change, double firstValue, bool isCounter, double divisor)
    {
        double toStart = ToStart;
        if (isCounter && change > 0 && firstValue >= 0)
        {
            // A counter is never extrapolated below zero.
            double toZero = Sampled * (firstValue / change);
            toStart = toZero < toStart ? toZero : toStart;
        }

        return (Sampled + toStart + ToEnd) / Sampled / divisor;
    }
}
