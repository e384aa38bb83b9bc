using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The compensated sum of consecutive values.</summary>
internal readonly struct SumSummary : IWindowSummary<SumSummary>
{
    /// <summary>The sum.</summary>
    public CompensatedSum Sum { get; private init; }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static SumSummary Of(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Sample reference)
    {
        var sum = new CompensatedSum { Sum = values[0] };
        foreach (double value in values[1..])
        {
            sum.Add(value);
        }

        return new() { Sum = sum };
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static SumSummary Join(SumSummary earlier, SumSummary later)
    {
        CompensatedSum sum = earlier.Sum;
        sum.Add(later.Sum.Sum);
        sum.Compensation += later.Sum.Compensation;
        return new() { Sum = sum };
    }
}
