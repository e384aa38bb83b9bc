using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A window that holds histograms, and perhaps floats.</summary>
/// <param name="Step">The step index.</param>
/// <param name="First">Index of its first histogram.</param>
/// <param name="Last">Index of its last histogram.</param>
/// <param name="FirstFloat">Index of its first float.</param>
/// <param name="EndFloat">Index after the last float; equal to the first index if the window has no floats.</param>
internal readonly record struct HistogramWindow(int Step, int First, int Last, int FirstFloat, int EndFloat)
{
    /// <summary>True when it has samples of both kinds.</summary>
    public bool HasFloats => FirstFloat < EndFloat;

    /// <summary>The total number of floats and histograms.</summary>
    public int Count => Last - First + 1 + EndFloat - FirstFloat;

    /// <summary>True if the window's last sample is a histogram.</summary>
    public bool EndsWithHistogram(RangeSeries series) =>
        !HasFloats || series.Histograms.TimestampsNs[Last] > series.Samples.TimestampsNs[EndFloat - 1];

    /// <summary>True if the window's first sample is a histogram.</summary>
    public bool StartsWithHistogram(RangeSeries series) =>
        !HasFloats || series.Histograms.TimestampsNs[First] < series.Samples.TimestampsNs[FirstFloat];
}
