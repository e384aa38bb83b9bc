using System.Globalization;
using Tsdb.Differential.Tests.Data;

namespace Tsdb.Differential.Tests.Generating;

/// <summary>Generates selectors and literals.</summary>
internal sealed class SelectorGrammar(Random random, Usage usage)
{
    private static readonly string[] Ranges = ["15s", "30s", "1m", "90s", "2m", "5m", "13m", "30m", "58m20s"]; // up to 500 steps
    private static readonly string[] Offsets = ["15s", "1m", "3m20s", "10m"];

    /// <summary>Picks a metric of one of the given kinds.</summary>
    public Metric MetricOf(params MetricKind[] kinds) => Choose([.. VariedMetrics.All.Where(metric => kinds.Contains(metric.Kind))]);

    /// <summary>Picks any metric except histogram buckets.</summary>
    public Metric AnyMetric() => random.Next(12) == 0
        ? MetricOf(MetricKind.Extreme, MetricKind.Info)
        : MetricOf(MetricKind.Counter, MetricKind.Gauge, MetricKind.Integer);

    /// <summary>An instant selector.</summary>
    public string Instant(Metric metric) => Series(metric) + Modifier();

    /// <summary>An instant selector without modifiers.</summary>
    public string Plain(Metric metric) => Series(metric);

    /// <summary>A range selector.</summary>
    public string Range(Metric metric) => $"{Series(metric)}[{Choose(Ranges)}]{Modifier()}";

    /// <summary>A subquery over an expression.</summary>
    public string Subquery(string expression)
    {
        bool hasStep = random.Next(2) == 0;
        usage.Count(hasStep ? "subquery" : "subquery without step");
        return $"({expression})[{Choose(Ranges)}:{(hasStep ? Choose(["10s", "30s", "1m"]) : "")}]{Modifier()}";
    }

    /// <summary>A number.</summary>
    public string Number() => Choose(["0", "1", "2", "0.5", "-1", "3", "10", "1e3", "100", "7.25", "-0.1", "Inf", "NaN", "0x10"]);

    /// <summary>A plain positive number.</summary>
    public string Positive() => Choose(["1", "2", "3", "5"]);

    /// <summary>A quantile, occasionally out of range.</summary>
    public string Quantile() => Choose(["0", "0.1", "0.25", "0.5", "0.9", "0.99", "1", "1.1", "-1"]);

    /// <summary>Picks a random element.</summary>
    public T Choose<T>(IReadOnlyList<T> options) => options[random.Next(options.Count)];

    private string Series(Metric metric)
    {
        var matchers = new List<string>();
        if (random.Next(3) == 0)
        {
            matchers.Add(Matcher(metric));
        }

        if (metric.Name.Contains('.', StringComparison.Ordinal))
        {
            usage.Count("quoted name");
            return $"{{{string.Join(", ", matchers.Prepend($"\"{metric.Name}\""))}}}";
        }

        return random.Next(30) == 0
            ? $"{{__name__=~\"{metric.Name[..^2]}.*\"{string.Concat(matchers.Select(matcher => $", {matcher}"))}}}"
            : matchers.Count > 0 ? $"{metric.Name}{{{matchers[0]}}}" : metric.Name;
    }

    private string Matcher(Metric metric)
    {
        string label = Choose([.. metric.Labels.Where(name => name is "job" or "instance").DefaultIfEmpty("absent")]);
        string type = usage.Pick(Language.Matchers);
        string value = (label, type) switch
        {
            ("job", "=" or "!=") => Choose(["api", "web"]),
            ("job", _) => Choose(["a.*", "api|web", "w.b", "[a-m].+", "(?i)WEB"]),
            ("instance", "=" or "!=") => Choose(["a:80", "b:80", "c:81"]),
            ("instance", _) => Choose(["[ab]:.*", ".*:80", "a:80|c:81", ".+"]),
            _ => type is "=" or "=~" ? "" : "x",
        };
        return $"{label}{type}\"{value}\"";
    }

    private string Modifier() => random.Next(12) switch
    {
        0 => Offset(),
        1 => At(),
        2 when random.Next(3) == 0 => At() + Offset(),
        _ => "",
    };

    private string Offset()
    {
        bool isNegative = random.Next(2) == 0;
        usage.Count(isNegative ? "negative offset" : "offset");
        return $" offset {(isNegative ? "-" : "")}{Choose(Offsets)}";
    }

    private string At()
    {
        string at = usage.Pick(["@ time", "@ start()", "@ end()"]);
        long seconds = DataSeries.StartSeconds + random.Next(900, 6000);
        return at == "@ time" ? string.Create(CultureInfo.InvariantCulture, $" @ {seconds}") : $" {at}";
    }
}
