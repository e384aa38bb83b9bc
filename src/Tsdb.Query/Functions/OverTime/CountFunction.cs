using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>count_over_time</c>.</summary>
internal sealed class CountFunction : RangeFunction
{
    /// <inheritdoc/>
    public override WindowNeeds Needs => WindowNeeds.Ends;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        WindowBounds bounds = series.Bounds;
        Span<double> counts = output.Values;
        for (int step = bounds.Steps.First; step < bounds.Steps.End; step++)
        {
            counts[step] = (double)bounds.End[step] - bounds.First[step] + series.Samples.Omitted;
        }

        bounds.Presence.CopyTo(output.Presence.Words);
    }
}
