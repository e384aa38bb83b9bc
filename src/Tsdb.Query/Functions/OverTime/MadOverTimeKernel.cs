using System.Buffers;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>mad_over_time</c> of one window.</summary>
internal readonly struct MadOverTimeKernel : IWindowKernel
{
    /// <inheritdoc/>
    public static bool TryEvaluate(in SampleWindow window, out double result)
    {
        result = Of(window.Values);
        return true;
    }

    /// <summary>The median absolute deviation; NaN if any value is NaN.</summary>
    public static double Of(ReadOnlySpan<double> values)
    {
        foreach (double value in values)
        {
            if (double.IsNaN(value))
            {
                return double.NaN;
            }
        }

        double[] rented = ArrayPool<double>.Shared.Rent(values.Length);
        Span<double> distances = rented.AsSpan(0, values.Length);
        values.CopyTo(distances);
        double median = Quantiles.Of(0.5, distances);
        foreach (ref double distance in distances)
        {
            distance = Math.Abs(distance - median);
        }

        double result = Quantiles.Of(0.5, distances);
        ArrayPool<double>.Shared.Return(rented);
        return result;
    }
}
