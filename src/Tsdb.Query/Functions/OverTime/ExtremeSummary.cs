using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The extreme of consecutive values: NaN only if all are NaN, and the first of equal zeros.</summary>
internal readonly record struct ExtremeSummary<TOrder>(double Value) : IWindowSummary<ExtremeSummary<TOrder>>
    where TOrder : struct, IValueOrder
{
    private const int MinForVectors = 8;

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ExtremeSummary<TOrder> Of(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Sample reference)
    {
        if (values.Length >= MinForVectors)
        {
            return new(TOrder.Best(values));
        }

        double best = values[0];
        foreach (double value in values[1..])
        {
            best = TOrder.Best(best, value);
        }

        return new(best);
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ExtremeSummary<TOrder> Join(ExtremeSummary<TOrder> earlier, ExtremeSummary<TOrder> later) =>
        new(TOrder.Best(earlier.Value, later.Value));
}
