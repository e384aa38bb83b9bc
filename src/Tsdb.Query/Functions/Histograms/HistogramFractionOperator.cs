using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Histograms;

/// <summary><c>histogram_fraction</c>: the fraction of observations between two bounds.</summary>
internal sealed class HistogramFractionOperator : VectorOperator
{
    private readonly GatheredHistograms _histograms;
    private readonly ScalarValues _lower;
    private readonly ScalarValues _upper;
    private readonly string _position;
    private readonly NativeFraction _ofNative = new();
    private int _next;

    /// <summary>Takes ownership of the histograms and bounds. The position is used in info annotations.</summary>
    public HistogramFractionOperator(GatheredHistograms histograms, ScalarValues lower, ScalarValues upper, string position)
        : base(histograms.Context, histograms.Grid)
    {
        _histograms = histograms;
        _lower = lower;
        _upper = upper;
        _position = position;
    }

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        _histograms.Gather(series, results: 1, EvaluateNative);
        if (_next == _histograms.Count)
        {
            return false;
        }

        series.Labels.Set(_histograms.LabelsAt(_next));
        series.DropsName = true;
        series.Column.Clear();
        StepRange steps = _histograms.StepsAt(_next);
        for (int step = steps.First; step < steps.End; step++)
        {
            Span<Bucket> buckets = _histograms.BucketsAt(_next, step);
            if (!buckets.IsEmpty)
            {
                series.Column.Set(step, BucketFraction.Of(_lower.Values[step], _upper.Values[step], buckets));
            }
        }

        _histograms.AddNativeTo(_next, 0, series.Column);
        _next++;
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _histograms.Dispose();
        _lower.Dispose();
        _upper.Dispose();
    }

    private void EvaluateNative(EvaluatedSeries series, SeriesColumn[] results)
    {
        PresenceBitmap presence = series.Column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (series.Column.Histograms![step] is not { } histogram)
            {
                continue;
            }

            results[0].Set(step, _ofNative.Of(_lower.Values[step], _upper.Values[step], histogram));
            if (double.IsNaN(histogram.Sum) && histogram.Count != 0)
            {
                Context.Annotations.AddInfo(
                    "input to histogram_fraction has NaN observations, which are excluded from all fractions"
                    + HistogramNotes.ForMetric(series.Labels.Span),
                    _position);
            }
        }
    }
}
