using System.Text.RegularExpressions;

namespace Tsdb.Differential.Tests.Querying;

/// <summary>Compares two responses: values within a relative error of 1e-9, labels and timestamps exactly, and errors by type.</summary>
internal static partial class ResponseComparer
{
    private const double Tolerance = 1e-9;

    /// <summary>Describes the first difference, or returns null.</summary>
    public static string? Difference(QueryRequest request, QueryResponse ours, QueryResponse theirs)
    {
        if (ours.ErrorType != theirs.ErrorType || ours.Status != theirs.Status)
        {
            return $"error {ours.Status} {ours.ErrorType ?? "none"}, expected {theirs.Status} {theirs.ErrorType ?? "none"}";
        }

        if (ours.Kind != theirs.Kind || ours.StringValue != theirs.StringValue)
        {
            return $"{ours.Kind} {ours.StringValue}, expected {theirs.Kind} {theirs.StringValue}";
        }

        return DifferenceOfSeries(ours, theirs) ?? DifferenceOfOrder(request, ours, theirs) ?? DifferenceOfAnnotations(request, ours, theirs);
    }

    /// <summary>Returns true if both values are NaN or differ only by rounding.</summary>
    public static bool IsClose(double left, double right) =>
        left.Equals(right) || Math.Abs(left - right) <= Tolerance * Math.Max(Math.Abs(left), Math.Abs(right));

    private static string? DifferenceOfSeries(QueryResponse ours, QueryResponse theirs)
    {
        var expected = theirs.Series.ToDictionary(series => series.Labels, series => series.Points, StringComparer.Ordinal);
        foreach ((string labels, SortedDictionary<long, double> points) in ours.Series)
        {
            if (!expected.Remove(labels, out SortedDictionary<long, double>? expectedPoints))
            {
                return $"unexpected series {{{labels}}}";
            }

            foreach (long timeMs in points.Keys.Union(expectedPoints.Keys).Order())
            {
                bool has = points.TryGetValue(timeMs, out double value);
                bool expects = expectedPoints.TryGetValue(timeMs, out double expectedValue);
                if (has != expects || !IsClose(value, expectedValue))
                {
                    return $"{{{labels}}} at {timeMs} ms: {(has ? $"{value:R}" : "nothing")}, expected {(expects ? $"{expectedValue:R}" : "nothing")}";
                }
            }
        }

        return expected.Count == 0 ? null : $"series {{{expected.Keys.First()}}} is missing";
    }

    // Order is defined for matrices and sort_by_label (by labels), and for sort (by value, with ties in any order).
    private static string? DifferenceOfOrder(QueryRequest request, QueryResponse ours, QueryResponse theirs)
    {
        bool byLabels = ours.Kind == "matrix" || request.Query.StartsWith("sort_by_label", StringComparison.Ordinal);
        bool byValue = ours.Kind == "vector" && request.Query.StartsWith("sort", StringComparison.Ordinal) && !byLabels;
        for (int i = 0; i < ours.Series.Count; i++)
        {
            if ((byLabels && ours.Series[i].Labels != theirs.Series[i].Labels)
                || (byValue && !IsClose(ours.Series[i].Points.Values.First(), theirs.Series[i].Points.Values.First())))
            {
                return $"wrong order: got {{{ours.Series[i].Labels}}}, expected {{{theirs.Series[i].Labels}}}";
            }
        }

        return null;
    }

    // Prometheus 3.5 positions subquery annotations at 1:1, names the metric in histogram annotations differently from later versions, and omits counter reset
    // annotations when only counts and sums are read (docs/using/promql.md).
    private static string? DifferenceOfAnnotations(QueryRequest request, QueryResponse ours, QueryResponse theirs)
    {
        var has = ours.Annotations.Select(MetricName).ToHashSet(StringComparer.Ordinal);
        var expects = theirs.Annotations.Select(MetricName).ToHashSet(StringComparer.Ordinal);
        string[] missing = [.. expects.Where(annotation => !has.Contains(annotation) && !IsMisplaced(annotation, has))];
        bool mayOmitResets = request.Query.Contains("histogram_", StringComparison.Ordinal);
        string[] surplus = [.. has.Where(annotation => !(mayOmitResets && annotation.Contains("conflicting counter resets", StringComparison.Ordinal))
            && !expects.Contains(annotation) && !expects.Contains(Position().Replace(annotation, "(1:1)")))];
        return surplus.Length + missing.Length == 0 ? null : $"annotations {string.Join(" | ", surplus)}, expected {string.Join(" | ", missing)}";
    }

    private static string MetricName(string annotation) => HistogramName().Replace(annotation, "");

    private static bool IsMisplaced(string annotation, IEnumerable<string> annotations) =>
        annotation.EndsWith("(1:1)", StringComparison.Ordinal) && annotations.Any(other => Position().Replace(other, "(1:1)") == annotation);

    [GeneratedRegex(" for metric name \"[^\"]*\"")]
    private static partial Regex HistogramName();

    [GeneratedRegex(@"\(\d+:\d+\)$")]
    private static partial Regex Position();
}
