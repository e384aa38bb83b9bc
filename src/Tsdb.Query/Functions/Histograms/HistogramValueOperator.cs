using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>A function of each native histogram, such as <c>histogram_count</c>. Floats are ignored.</summary>
internal sealed class HistogramValueOperator(QueryContext context, VectorOperator input, Func<Histogram, double> read) : SingleInputOperator(context, input)
{
    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => Input.NarrowLabels(wanted);

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!Input.MoveNext(series))
        {
            return false;
        }

        series.DropsName = true;
        Histogram?[]? histograms = series.Column.Histograms;
        series.Column.Histograms = null;
        PresenceBitmap presence = series.Column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (histograms?[step] is { } histogram)
            {
                series.Column.Values[step] = read(histogram);
            }
            else
            {
                presence.Unset(step);
            }
        }

        return true;
    }
}
