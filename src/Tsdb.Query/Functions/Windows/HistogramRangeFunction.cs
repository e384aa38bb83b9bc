using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>The histogram implementation of a range function. Not thread-safe.</summary>
internal abstract class HistogramRangeFunction
{
    /// <summary>True if results do not reference the samples' memory, so it can be reused for the next series.</summary>
    public virtual bool KeepsNoSamples => false;

    /// <summary>Computes the function at the steps whose windows hold histograms.</summary>
    /// <param name="series">The samples and each step's windows.</param>
    /// <param name="windows">The window grid.</param>
    /// <param name="output">Holds the float-only results on entry; receives the final results.</param>
    public abstract void Evaluate(RangeSeries series, WindowGrid windows, SeriesColumn output);
}
