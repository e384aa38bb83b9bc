using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Histograms;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary><c>sum_over_time</c> and <c>avg_over_time</c> of histograms.</summary>
/// <param name="annotations">Receives warnings about incompatible samples.</param>
/// <param name="position">The argument's position in the query.</param>
/// <param name="isMean">True for the average.</param>
internal sealed class SummedHistograms(AnnotationCollector annotations, string position, bool isMean) : HistogramWindowFunction
{
    /// <inheritdoc/>
    protected override void Evaluate(RangeSeries series, WindowGrid windows, in HistogramWindow window, SeriesColumn output)
    {
        if (window.HasFloats)
        {
            annotations.Warn(HistogramNotes.MixedKinds(series.Labels.Span), position);
            output.Presence.Unset(window.Step);
            return;
        }

        var sum = new HistogramSum(isMean);
        for (int i = window.First; i <= window.Last; i++)
        {
            sum.Add(series.Histograms[i]);
        }

        HistogramNotes.Annotate(sum, annotations, position);
        if (sum.IsImpossible)
        {
            annotations.Warn(HistogramNotes.MixedSchemas(series.Labels.Span), position);
        }
        else
        {
            output.Set(window.Step, sum.Total());
        }
    }
}
