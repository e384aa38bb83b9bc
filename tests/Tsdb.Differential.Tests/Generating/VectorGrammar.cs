using Tsdb.Differential.Tests.Data;

namespace Tsdb.Differential.Tests.Generating;

/// <summary>
/// Generates expressions whose series have exactly the given label names (besides the metric name), so that binary operators find matches and results are
/// rarely empty.
/// </summary>
internal sealed class VectorGrammar(Random random, Usage usage, SelectorGrammar selectors)
{
    private static readonly string[][] Shapes = [["job", "instance"], ["job", "instance"], ["job"], []];

    /// <summary>An expression of any shape.</summary>
    public string Any(int depth)
    {
        Metric metric = selectors.AnyMetric();
        return random.Next(3) == 0 ? OfLabels(metric.Labels, depth) : OfLabels(selectors.Choose(Shapes), depth);
    }

    /// <summary>An expression whose series have these labels.</summary>
    public string OfLabels(string[] labels, int depth)
    {
        if (depth <= 0)
        {
            return Leaf(labels, depth);
        }

        return random.Next(14) switch
        {
            0 or 1 or 2 or 3 => Function(labels, depth),
            4 or 5 => OverTime(labels, depth),
            6 or 7 => Aggregation(labels, depth),
            8 => SelectingAggregation(labels, depth),
            9 => $"({OfLabels(labels, depth - 1)})",
            10 => Negation(labels, depth),
            _ => new BinaryGrammar(random, usage, selectors, this).OfLabels(labels, depth),
        };
    }

    /// <summary>A scalar.</summary>
    public string Scalar(int depth) => random.Next(3) == 0 ? ScalarCall(depth) : selectors.Number();

    private string ScalarCall(int depth) => usage.Pick(Language.ScalarFunctions) switch
    {
        "scalar" => $"scalar({OfLabels([], depth - 1)})",
        string name => $"{name}()",
    };

    private string Leaf(string[] labels, int depth)
    {
        Metric[] candidates = [.. VariedMetrics.All.Where(metric => metric.Kind is not MetricKind.Buckets && metric.Labels.SequenceEqual(labels))];
        return candidates.Length > 0 ? selectors.Instant(selectors.Choose(candidates)) : Aggregation(labels, depth);
    }

    private string Function(string[] labels, int depth)
    {
        string name = usage.Pick(Language.VectorFunctions);

        // The date of NaN or of values beyond 64 bits is CPU-dependent, so calendar functions get only valid timestamps.
        string inner = Language.CalendarFunctions.Contains(name) ? $"timestamp({Exact(labels)}) * {selectors.Positive()}"
            : name == "timestamp" || Language.SensitiveFunctions.Contains(name) ? Exact(labels)
            : OfLabels(labels, depth - 1);
        return name switch
        {
            "round" => random.Next(2) == 0 ? $"round({inner})" : $"round({inner}, {selectors.Positive()})",
            "clamp" => $"clamp({inner}, {selectors.Number()}, {Scalar(1)})",
            "clamp_max" or "clamp_min" => $"{name}({inner}, {Scalar(1)})",
            _ => $"{name}({inner})",
        };
    }

    /// <summary>An expression whose values are bit-identical in any implementation.</summary>
    public string Exact(string[] labels)
    {
        Metric[] candidates = [.. VariedMetrics.All.Where(metric =>
            metric.Kind is MetricKind.Counter or MetricKind.Gauge or MetricKind.Integer && metric.Labels.SequenceEqual(labels))];
        return candidates.Length > 0
            ? selectors.Plain(selectors.Choose(candidates))
            : $"max by ({string.Join(", ", labels.Select(Quoted))}) ({selectors.Plain(Wider(labels))})";
    }

    private string OverTime(string[] labels, int depth)
    {
        Metric[] candidates = [.. VariedMetrics.All.Where(metric =>
            metric.Kind is MetricKind.Counter or MetricKind.Gauge or MetricKind.Integer && metric.Labels.SequenceEqual(labels))];
        bool isSelector = candidates.Length > 0 && random.Next(4) != 0;
        string name = usage.Pick(isSelector ? Language.RangeFunctions : Language.NanSafeRangeFunctions);
        string range = !isSelector ? selectors.Subquery(Language.StepFunctions.Contains(name) ? Exact(labels) : OfLabels(labels, depth - 2))
            : selectors.Range(selectors.Choose(name == "mad_over_time" ? [.. candidates.Where(metric => metric.Name != "temperature")] : candidates));
        return name switch
        {
            "predict_linear" => $"predict_linear({range}, {selectors.Choose(["60", "600", "-30", "0"])})",
            "quantile_over_time" => $"quantile_over_time({selectors.Quantile()}, {range})",
            "double_exponential_smoothing" =>
                $"double_exponential_smoothing({range}, {selectors.Choose(["0.1", "0.5", "0.9"])}, {selectors.Choose(["0.1", "0.3"])})",
            _ when name.StartsWith("ts_of", StringComparison.Ordinal) => $"({name}({range}) - {DataSeries.StartSeconds})",
            _ => $"{name}({range})",
        };
    }

    private string Aggregation(string[] labels, int depth)
    {
        Metric metric = Wider(labels);
        string inner = OfLabels(metric.Labels, Math.Min(depth - 1, 1));
        string name = usage.Pick(Language.Aggregations);
        string parameter = name == "quantile" ? $"{selectors.Quantile()}, " : "";
        string[] others = [.. metric.Labels.Except(labels)];
        if (random.Next(3) == 0)
        {
            usage.Count("without");
            return $"{name} without ({string.Join(", ", others.Select(Quoted))}) ({parameter}{inner})";
        }

        if (labels.Length == 0 && random.Next(2) == 0)
        {
            return $"{name}({parameter}{inner})";
        }

        usage.Count("by");
        return $"{name} by ({string.Join(", ", labels.Select(Quoted))}) ({parameter}{inner})";
    }

    // The series that limitk selects, and topk on ties, depend on storage order. So limitk results are only counted, and topk is used only if values are
    // distinct, k covers all series, or each group has one series.
    private string SelectingAggregation(string[] labels, int depth)
    {
        string name = usage.Pick(Language.SelectingAggregations);
        string by = string.Join(", ", labels.Select(Quoted));
        return name switch
        {
            "limit_ratio" => $"limit_ratio({selectors.Choose(["0.5", "-0.5", "0.9", "1", "-0.7"])}, {OfLabels(labels, depth - 1)})",
            "limitk" when labels.Length == 0 => $"count(limitk({selectors.Positive()}, {OfLabels(Wider(labels).Labels, 0)}))",
            "limitk" when labels is ["job"] => CountOfLimited(),
            "limitk" => $"{OfLabels(labels, 0)} * {usage.Count("on")} (job) {usage.Count("group_left")} {CountOfLimited()}",
            _ when labels is [] or ["job"] => $"{name}(5, {OfLabels(labels, depth - 1)})",
            _ when DistinctOf(labels) is { Length: > 0 } distinct =>
                $"{name} {usage.Count("by")} (job) ({selectors.Positive()}, {selectors.Instant(selectors.Choose(distinct))})",
            _ => $"{name} {usage.Count("by")} ({by}) ({selectors.Positive()}, {OfLabels(labels, depth - 1)})",
        };
    }

    private string CountOfLimited() => $"count by (job) (limitk by (job) ({selectors.Positive()}, {OfLabels(Wider(["job"]).Labels, 0)}))";

    private static Metric[] DistinctOf(string[] labels) =>
        [.. VariedMetrics.All.Where(metric => metric.Name is "balance" or "pressure" or "cpu_seconds_total" && metric.Labels.SequenceEqual(labels))];

    private string Negation(string[] labels, int depth)
    {
        usage.Count("unary -");
        return $"-{OfLabels(labels, 0)}{(depth > 2 ? " ^ 2" : "")}";
    }

    /// <summary>A metric whose series have these labels and one more.</summary>
    public Metric Wider(string[] labels) => selectors.Choose(
        [.. VariedMetrics.All.Where(metric => metric.Kind is MetricKind.Counter or MetricKind.Gauge or MetricKind.Integer && labels.All(metric.Labels.Contains)
            && metric.Labels.Length > labels.Length).DefaultIfEmpty(VariedMetrics.All.First(metric => labels.All(metric.Labels.Contains)))]);

    /// <summary>Quotes a label name for a grouping clause if necessary.</summary>
    public static string Quoted(string label) => label.Contains(' ', StringComparison.Ordinal) ? $"\"{label}\"" : label;
}
