using System.Runtime.CompilerServices;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>The samples that a range function sees at one step: at least one, excluding staleness markers.</summary>
internal readonly ref struct SampleWindow
{
    /// <summary>The samples' timestamps, strictly ascending.</summary>
    public required ReadOnlySpan<long> TimestampsNs { get; init; }

    /// <summary>The samples' values.</summary>
    public required ReadOnlySpan<double> Values { get; init; }

    /// <summary>The step's own time in milliseconds, which <c>offset</c> and <c>@</c> do not move.</summary>
    public long StepMs { get; init; }

    /// <summary>The function's first scalar argument at this step; 0 without one.</summary>
    public double Parameter { get; init; }

    /// <summary>The function's second scalar argument at this step; 0 without one.</summary>
    public double SecondParameter { get; init; }

    /// <summary>All samples of a series.</summary>
    public static SampleWindow Over(SampleBuffer samples) => new() { TimestampsNs = samples.TimestampsNs, Values = samples.Values };

    /// <summary>The samples [first, end) as the window of a step.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SampleWindow At(int first, int end, int step, WindowGrid windows, in ScalarArguments parameters) => new()
    {
        TimestampsNs = TimestampsNs[first..end],
        Values = Values[first..end],
        StepMs = windows.Grid.TimeMs(step),
        Parameter = parameters.FirstAt(step),
        SecondParameter = parameters.SecondAt(step),
    };

    /// <summary>Returns true if the counter was reset between sample <paramref name="index"/> and the previous sample.</summary>
    public bool IsReset(int index) => Values[index] < Values[index - 1];
}
