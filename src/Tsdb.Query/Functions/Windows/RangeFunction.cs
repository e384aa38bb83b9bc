using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A function of a range vector, evaluated over all steps of one series at once. Used by one thread.</summary>
internal abstract class RangeFunction
{
    /// <summary>What it reads of a window. The other samples may be <see cref="SampleBuffer.Omitted"/>.</summary>
    public virtual WindowNeeds Needs => WindowNeeds.All;

    /// <summary>Computes the function at every step.</summary>
    /// <param name="series">The samples and each step's window.</param>
    /// <param name="windows">The window grid.</param>
    /// <param name="parameters">The scalar arguments.</param>
    /// <param name="output">Receives the results; empty on entry.</param>
    public abstract void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output);
}
