using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Evaluation;

/// <summary>The text of histogram warnings and infos, matching Prometheus.</summary>
internal static class HistogramNotes
{
    /// <summary>A window, or the samples around a step, contain both floats and histograms.</summary>
    public static string MixedKinds(ReadOnlySpan<byte> labels) => $"encountered a mix of histograms and floats for metric name \"{NameOf(labels)}\"";

    /// <summary>Histograms were ignored in a window that also contains floats.</summary>
    public static string IgnoredInRange(ReadOnlySpan<byte> labels) =>
        $"ignored histograms in a range containing both floats and histograms{ForMetric(labels)}";

    /// <summary>Only some histograms have custom bounds.</summary>
    public static string MixedSchemas(ReadOnlySpan<byte> labels) =>
        $"vector contains a mix of histograms with exponential and custom buckets schemas{ForMetric(labels)}";

    /// <summary>A function for counters was given a gauge.</summary>
    public static string NotCounter(ReadOnlySpan<byte> labels) => $"this native histogram metric is not a counter: \"{NameOf(labels)}\"";

    /// <summary>A function for gauges was given a counter.</summary>
    public static string NotGauge(ReadOnlySpan<byte> labels) => $"this native histogram metric is not a gauge: \"{NameOf(labels)}\"";

    /// <summary>Custom bounds differed and were reduced to their intersection.</summary>
    /// <param name="operation">An addition, a subtraction or an aggregation.</param>
    public static string JoinedBounds(string operation) => $"mismatched custom buckets were reconciled during {operation}";

    /// <summary>The histograms have conflicting counter reset hints.</summary>
    /// <param name="operation">An addition, a subtraction or an aggregation.</param>
    public static string ResetConflict(string operation) => $"conflicting counter resets during histogram {operation}";

    /// <summary>The message suffix that names the metric; empty if it has no name.</summary>
    public static string ForMetric(ReadOnlySpan<byte> labels) => NameOf(labels) is { Length: > 0 } name ? $" for metric name \"{name}\"" : "";

    /// <summary>Adds annotations for the mismatches found while summing histograms.</summary>
    public static void Annotate(HistogramSum sum, AnnotationCollector annotations, string position)
    {
        if (sum.HasResetConflict)
        {
            annotations.Warn(ResetConflict("aggregation"), position);
        }

        if (sum.AreBoundsJoined)
        {
            annotations.AddInfo(JoinedBounds("aggregation"), position);
        }
    }

    private static string NameOf(ReadOnlySpan<byte> labels) => Encoding.UTF8.GetString(CanonicalLabels.ValueOf(labels, LabelNames.MetricNameUtf8));
}
