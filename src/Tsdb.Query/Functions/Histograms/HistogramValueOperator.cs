using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>A function of each native histogram, such as <c>histogram_count</c>. Floats are ignored.</summary>
internal sealed class HistogramValueOperator : VectorOperator
{
    private readonly VectorOperator _input;
    private readonly Func<Histogram, double> _read;

    /// <summary>Creates the operator over an input it owns.</summary>
    public HistogramValueOperator(QueryContext context, VectorOperator input, Func<Histogram, double> read)
        : base(context, input.Grid)
    {
        _input = input;
        _read = read;
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _input.MayRepeatLabels;

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _input.NarrowLabels(wanted);

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_input.MoveNext(series))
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
                series.Column.Values[step] = _read(histogram);
            }
            else
            {
                presence.Unset(step);
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose() => _input.Dispose();
}
