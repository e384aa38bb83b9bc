using Tsdb.Model.Samples;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>max_over_time</c> and <c>min_over_time</c>.</summary>
internal readonly struct ExtremeOverTimeKernel<TOrder> : ISlidingKernel<ExtremeSummary<TOrder>>
    where TOrder : struct, IValueOrder
{
    /// <inheritdoc/>
    public static int MinOverlaps => 16; // higher than the default, because the direct scan uses SIMD

    /// <inheritdoc/>
    public static bool TryEvaluate(in SampleWindow window, out double result)
    {
        result = TOrder.Best(window.Values);
        return true;
    }

    /// <inheritdoc/>
    public static bool TryEvaluate(in SampleWindow window, ExtremeSummary<TOrder> summary, Sample reference, out double result)
    {
        result = summary.Value;
        return true;
    }
}
