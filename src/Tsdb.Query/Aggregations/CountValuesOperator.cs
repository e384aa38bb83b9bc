using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;

namespace Tsdb.Query.Aggregations;

/// <summary><c>count_values</c>: how many series of a group have each value, which becomes a label.</summary>
internal sealed class CountValuesOperator(QueryContext context, VectorOperator input, LabelProjection grouping, string valueLabel)
    : CollectingOperator(context, input), IMergeableAggregate
{
    private readonly byte[] _valueLabel = Encoding.UTF8.GetBytes(valueLabel);
    private readonly LabelSetBuilder _builder = new();
    private readonly LabelBuffer _key = new();

    /// <inheritdoc/>
    public int Accumulate(EvaluatedSeries scratch)
    {
        Collect(scratch);
        return Collected.Count;
    }

    /// <inheritdoc/>
    public void WriteState(int index, BinaryWriter writer) => writer.WriteSeries(Collected.ValueAt(index));

    /// <inheritdoc/>
    public void MergeState(BinaryReader reader, EvaluatedSeries scratch)
    {
        reader.ReadSeries(scratch);
        EvaluatedSeries counts = SeriesOf(scratch.Labels.Span);
        counts.DropsName |= scratch.DropsName;
        PresenceBitmap presence = scratch.Column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            counts.Column.Set(step, counts.Column.Values[step] + scratch.Column.Values[step]);
        }
    }

    /// <inheritdoc/>
    protected override void Collect(EvaluatedSeries scratch)
    {
        Span<byte> text = stackalloc byte[PrometheusNumber.MaxLength];
        while (Input.MoveNext(scratch))
        {
            grouping.Project(scratch.Labels.Span, _key);
            PresenceBitmap presence = scratch.Column.Presence;
            if (scratch.Column.Histograms is { } histograms)
            {
                CountHistograms(scratch, histograms);
                scratch.Column.RemoveHistograms();
            }

            EvaluatedSeries? counts = null;
            long countedBits = 0;
            for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
            {
                long bits = BitConverter.DoubleToInt64Bits(scratch.Column.Values[step]);
                if (counts is null || bits != countedBits)
                {
                    PrometheusNumber.TryFormat(scratch.Column.Values[step], text, out int length);
                    counts = CountsOf(text[..length], scratch.DropsName);
                    countedBits = bits;
                }

                Count(counts, step);
            }
        }
    }

    private void CountHistograms(EvaluatedSeries series, Histogram?[] histograms)
    {
        PresenceBitmap presence = series.Column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (histograms[step] is { } histogram)
            {
                Count(CountsOf(Encoding.UTF8.GetBytes(HistogramText.Of(histogram)), series.DropsName), step);
            }
        }
    }

    private static void Count(EvaluatedSeries counts, int step)
    {
        counts.Column.Values[step]++;
        counts.Column.Presence.Set(step);
    }

    private EvaluatedSeries CountsOf(ReadOnlySpan<byte> value, bool dropsName)
    {
        _builder.Clear();
        ReadOnlySpan<byte> rest = _key.Span;
        while (!rest.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            if (!label.Name.SequenceEqual(_valueLabel))
            {
                _builder.AddTrusted(label.Name, label.Value);
            }
        }

        _builder.AddTrusted(_valueLabel, value);
        _builder.TryBuildCanonical(out ReadOnlySpan<byte> canonical, out _);
        EvaluatedSeries counts = SeriesOf(canonical);

        // A value label explicitly named __name__ is not dropped.
        counts.DropsName |= dropsName && !_valueLabel.AsSpan().SequenceEqual(LabelNames.MetricNameUtf8);
        return counts;
    }

    private EvaluatedSeries SeriesOf(ReadOnlySpan<byte> canonical)
    {
        if (!Collected.TryGet(canonical, out EvaluatedSeries? counts))
        {
            counts = EvaluatedSeries.Rent(Context.Columns, Grid.Count);
            counts.Labels.Set(canonical);
            counts.Column.Values.Clear();
            Collected.Add(canonical, counts);
        }

        return counts;
    }
}
