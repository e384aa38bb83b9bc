using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Functions.Windows;

/// <summary>Detects a counter function applied to a metric that is not named like a counter. Not thread-safe.</summary>
internal sealed class CounterNames
{
    private readonly AnnotationCollector _annotations;
    private readonly string _position;
    private byte[] _lastName = []; // series of one metric are adjacent, so the name usually repeats

    /// <summary>Creates the check for one call, given its argument's position in the query.</summary>
    public CounterNames(AnnotationCollector annotations, string position)
    {
        _annotations = annotations;
        _position = position;
    }

    /// <summary>Adds an info annotation if the metric name lacks a counter suffix.</summary>
    public void Check(ReadOnlySpan<byte> canonicalLabels)
    {
        ReadOnlySpan<byte> name = CanonicalLabels.ValueOf(canonicalLabels, LabelNames.MetricNameUtf8);
        if (name.IsEmpty || name.SequenceEqual(_lastName))
        {
            return;
        }

        _lastName = name.ToArray();
        if (name.EndsWith("_total"u8) || name.EndsWith("_sum"u8) || name.EndsWith("_count"u8) || name.EndsWith("_bucket"u8))
        {
            return;
        }

        string text = Encoding.UTF8.GetString(name);
        _annotations.AddInfo($"metric might not be a counter, name does not end in _total/_sum/_count/_bucket: \"{text}\"", _position);
    }
}
