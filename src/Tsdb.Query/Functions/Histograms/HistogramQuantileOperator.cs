using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Numerics;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Histograms;

/// <summary><c>histogram_quantile</c> and <c>histogram_quantiles</c>, step by step.</summary>
internal sealed class HistogramQuantileOperator : VectorOperator
{
    private readonly GatheredHistograms _histograms;
    private readonly IReadOnlyList<QuantileArgument> _quantiles;
    private readonly byte[]? _label;
    private readonly string _position;
    private readonly LabelSetBuilder _builder = new();
    private readonly List<Part> _parts = [];
    private readonly NativeQuantile _ofNative = new();
    private int _part;
    private int _histogram = -1;

    /// <summary>Creates the operator; it owns the histograms and the quantiles.</summary>
    /// <param name="histograms">The histograms.</param>
    /// <param name="quantiles">The quantiles; exactly one if there is no label.</param>
    /// <param name="label">The name of the quantile label, or null.</param>
    /// <param name="position">The query position used in annotations.</param>
    public HistogramQuantileOperator(
        GatheredHistograms histograms, IReadOnlyList<QuantileArgument> quantiles, string? label, string position)
        : base(histograms.Context, histograms.Grid)
    {
        _histograms = histograms;
        _quantiles = quantiles;
        _label = label is null ? null : Encoding.UTF8.GetBytes(label);
        _position = position;
        if (label is { Length: 0 })
        {
            throw new QueryExecutionException("invalid label name \"\" in histogram_quantiles()");
        }
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _label is not null;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (_histogram < 0)
        {
            Prepare(series);
            _histogram = 0;
        }

        if (_histogram == _histograms.Count)
        {
            _histogram = 0;
            _part++;
        }

        if (_part >= _parts.Count || _histograms.Count == 0)
        {
            return false;
        }

        Evaluate(_part, _histogram++, series);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _histograms.Dispose();
        foreach (QuantileArgument quantile in _quantiles)
        {
            quantile.Values.Dispose();
        }
    }

    // With a label, each distinct quantile produces a separate series, even if an argument changes between steps.
    private void Prepare(EvaluatedSeries scratch)
    {
        foreach (QuantileArgument quantile in _quantiles)
        {
            Context.Annotations.WarnAboutQuantiles(quantile.Values.Values, quantile.Position);
            if (_label is null)
            {
                _parts.Add(new Part(quantile, null));
                continue;
            }

            var distinct = new HashSet<long>();
            foreach (double value in quantile.Values.Values)
            {
                if (distinct.Add(BitConverter.DoubleToInt64Bits(value)))
                {
                    _parts.Add(new Part(quantile, value));
                }
            }
        }

        _histograms.Gather(scratch, _parts.Count, EvaluateNative);
    }

    private void Evaluate(int index, int histogram, EvaluatedSeries series)
    {
        Part part = _parts[index];
        ReadOnlySpan<byte> labels = _histograms.LabelsAt(histogram);
        series.Labels.Set(part.Only is { } only ? WithQuantile(labels, only) : labels);
        series.DropsName = true;
        series.Column.Clear();
        ReadOnlySpan<double> quantiles = part.Quantile.Values.Values;
        bool isForced = false;
        StepRange steps = _histograms.StepsAt(histogram);
        for (int step = steps.First; step < steps.End; step++)
        {
            Span<Bucket> buckets = _histograms.BucketsAt(histogram, step);
            if (!buckets.IsEmpty && part.IsAt(step))
            {
                series.Column.Set(step, BucketQuantile.Of(quantiles[step], buckets, ref isForced));
            }
        }

        _histograms.AddNativeTo(histogram, index, series.Column);
        if (isForced)
        {
            Context.Annotations.AddInfo(
                "input to histogram_quantile needed to be fixed for monotonicity (see https://prometheus.io/docs/prometheus/latest/" +
                $"querying/functions/#histogram_quantile){HistogramNotes.ForMetric(labels)}", _position);
        }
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

            for (int i = 0; i < results.Length; i++)
            {
                if (_parts[i].IsAt(step))
                {
                    results[i].Set(step, _ofNative.Of(_parts[i].Quantile.Values.Values[step], histogram, out NativeQuantile.Effect effect));
                    Annotate(effect, series.Labels.Span);
                }
            }
        }
    }

    private void Annotate(NativeQuantile.Effect effect, ReadOnlySpan<byte> labels)
    {
        if (effect != NativeQuantile.Effect.None)
        {
            string result = effect == NativeQuantile.Effect.IsNaN ? "result is NaN" : "result is skewed higher";
            Context.Annotations.AddInfo($"input to histogram_quantile has NaN observations, {result}{HistogramNotes.ForMetric(labels)}", _position);
        }
    }

    private ReadOnlySpan<byte> WithQuantile(ReadOnlySpan<byte> labels, double quantile)
    {
        _builder.Clear();
        while (!labels.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref labels);
            if (!label.Name.SequenceEqual(_label))
            {
                _builder.AddTrusted(label.Name, label.Value);
            }
        }

        _builder.AddTrusted(_label!, Encoding.UTF8.GetBytes(Quantiles.LabelFor(quantile)));
        _builder.TryBuildCanonical(out ReadOnlySpan<byte> canonical, out _);
        return canonical;
    }

    // One series of a histogram's results: the quantile at all steps or, when Only is given, at the steps where the quantile has that value.
    private readonly record struct Part(QuantileArgument Quantile, double? Only)
    {
        public bool IsAt(int step) => Only is not { } wanted || wanted.Equals(Quantile.Values.Values[step]);
    }
}
