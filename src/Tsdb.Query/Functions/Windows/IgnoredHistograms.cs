using Tsdb.Query.Evaluation;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>The histogram handling of a float-only function: ignores them, and adds an info annotation for windows that also have floats.</summary>
/// <param name="annotations">Receives the annotation.</param>
/// <param name="position">The first argument's position in the query.</param>
internal sealed class IgnoredHistograms(AnnotationCollector annotations, string position) : HistogramWindowFunction
{
    /// <inheritdoc/>
    protected override void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output)
    {
        if (window.HasFloats)
        {
            annotations.AddInfo(HistogramNotes.IgnoredInRange(series.Labels.Span), position);
        }
    }
}
