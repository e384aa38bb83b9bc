using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The last sample with the extreme value in a run of samples.</summary>
internal readonly record struct ExtremeTimeSummary<TOrder>(Sample Sample) : IWindowSummary<ExtremeTimeSummary<TOrder>>
    where TOrder : struct, IValueOrder
{
    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ExtremeTimeSummary<TOrder> Of(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Sample reference)
    {
        int best = 0;
        for (int i = 1; i < values.Length; i++)
        {
            best = TOrder.IsAsGood(values[i], values[best]) || double.IsNaN(values[best]) ? i : best;
        }

        return new(new Sample(timestampsNs[best], values[best]));
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ExtremeTimeSummary<TOrder> Join(ExtremeTimeSummary<TOrder> earlier, ExtremeTimeSummary<TOrder> later) =>
        TOrder.IsAsGood(later.Sample.Value, earlier.Sample.Value) || double.IsNaN(earlier.Sample.Value) ? later : earlier;
}
