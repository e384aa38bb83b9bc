using Tsdb.Model.Samples;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A range function that can be computed from a window's summary instead of its samples.</summary>
internal interface ISlidingKernel<TSummary> : IWindowKernel
    where TSummary : struct, IWindowSummary<TSummary>
{
    /// <summary>The number of windows that a sample must be in for summaries to be faster than direct evaluation.</summary>
    static virtual int MinOverlaps => RangeSeries.MinOverlaps;

    /// <summary>Computes the function from the summary of a window that is not empty.</summary>
    /// <param name="window">The window.</param>
    /// <param name="summary">The summary of all its samples.</param>
    /// <param name="reference">The sample the summary refers to.</param>
    /// <param name="result">The result.</param>
    /// <returns>False if direct evaluation is needed, because the window is too short or the rounding error is too large.</returns>
    static abstract bool TryEvaluate(in SampleWindow window, TSummary summary, Sample reference, out double result);
}
