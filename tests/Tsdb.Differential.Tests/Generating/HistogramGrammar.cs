using System.Globalization;
using Tsdb.Differential.Tests.Data;
using Tsdb.Differential.Tests.Querying;

namespace Tsdb.Differential.Tests.Generating;

/// <summary>Generates queries over mixed native histograms and floats. Deterministic for a given seed.</summary>
internal sealed class HistogramGrammar(Random random)
{
    private static readonly string[] Selections = ["", "", "{job=\"api\"}", "{instance=\"a:80\"}", "{job=~\"a.*|web\", instance!=\"b:80\"}"];

    // Applied only to stored counters: for gauges and computed values, Prometheus 3.5 and later versions extrapolate differently (docs/using/promql.md).
    private static readonly string[] Rates = ["rate", "increase", "irate"];
    private static readonly string[] Differences = ["delta", "idelta"];

    private static readonly string[] OverTime =
    [
        "changes", "resets", "sum_over_time", "avg_over_time", "count_over_time", "last_over_time",
        "present_over_time", "min_over_time", "max_over_time", "stddev_over_time", "ts_of_last_over_time", "deriv",
    ];

    private static readonly string[] Aggregations = ["sum", "avg", "count", "group", "min", "max", "stddev"];
    private static readonly string[] Statistics = ["histogram_count", "histogram_sum", "histogram_avg", "histogram_stddev", "histogram_stdvar"];

    /// <summary>The next query.</summary>
    public QueryRequest Next()
    {
        string query = Vector(3);
        long start = DataSeries.StartSeconds + random.Next(900, 3600);
        int step = Choose(15, 30, 60);
        return random.Next(3) == 0 ? new QueryRequest(query, start) : new QueryRequest(query, start, start + (step * random.Next(1, 20)), step);
    }

    private T Choose<T>(params T[] options) => options[random.Next(options.Length)];

    private string Series() => Name() + Choose(Selections);

    private string Name() => Choose([.. HistogramMetrics.Names, .. HistogramMetrics.Names, .. HistogramMetrics.MixedNames]);

    private string Selector() => Series() + Modifier();

    private string Modifier() => random.Next(20) switch
    {
        0 => " offset 1m",
        1 => " offset -90s",
        2 => Choose(" @ start()", " @ end()"),
        3 => string.Create(CultureInfo.InvariantCulture, $" @ {DataSeries.StartSeconds + random.Next(900, 4000)}{Choose("", " offset 2m")}"),
        _ => "",
    };

    private string Vector(int depth) => depth == 0 ? Selector() : random.Next(20) switch
    {
        0 => Selector(),
        < 7 => Range(depth),
        < 11 => $"{Choose(Aggregations)}{Choose("", " by (job)", " without (instance)")} ({Vector(depth - 1)})",
        < 15 => OfHistograms(depth),
        < 19 => Binary(depth),
        _ => Choose($"-({Vector(depth - 1)})", $"abs({Vector(depth - 1)})", $"timestamp({Selector()})", $"count_values(\"v\", {Selector()})"),
    };

    private string Range(int depth)
    {
        if (random.Next(8) == 0)
        {
            return $"{Choose(OverTime)}(({Vector(depth - 1)})[{Choose("2m", "5m")}:{Choose("30s", "1m")}])";
        }

        string name = Name();
        string function = Choose([.. OverTime, .. Differences, .. name == HistogramMetrics.GaugeName ? Differences : Rates]);
        return random.Next(8) == 0
            ? $"{function}({name}[{Choose("2m", "5m")}:{Choose("30s", "1m")}])"
            : $"{function}({name}{Choose(Selections)}[{Choose("1m", "2m", "5m", "10m")}]{Modifier()})";
    }

    private string OfHistograms(int depth) => random.Next(3) switch
    {
        0 => $"histogram_quantile({Choose("0", "0.1", "0.5", "0.9", "0.99", "1")}, {Vector(depth - 1)})",
        1 => $"histogram_fraction({Choose("-Inf", "-1", "0", "0.7")}, {Choose("0.9", "2", "+Inf")}, {Vector(depth - 1)})",
        _ => $"{Choose(Statistics)}({Stored()})",
    };

    // For these functions Prometheus 3.5 reads only counts and sums, even if an intermediate operator needs the buckets (docs/using/promql.md).
    private string Stored() => random.Next(4) switch
    {
        0 => Selector(),
        1 => $"{Choose("sum", "avg")} by (job) ({Selector()})",
        2 => $"{Choose("rate", "increase", "delta", "irate")}({Choose("latency", "balance", "share", "size")}{Choose(Selections)}[5m])",
        _ => $"{Choose("sum", "avg", "last")}_over_time({Series()}[{Choose("1m", "5m")}]{Modifier()})",
    };

    private string Binary(int depth)
    {
        string name = Choose(HistogramMetrics.Names);
        return random.Next(4) switch
        {
            0 => $"({Vector(depth - 1)}) {Choose("*", "/", "+", "-", "==", "!=", "<")} {Choose("2", "0.5", "-1")}",
            1 => $"({Vector(depth - 1)}) {Choose("and", "or", "unless")} {Choose("", "on (job, instance) ", "ignoring (absent) ")}({Vector(depth - 1)})",
            2 => $"{name} {Choose("+", "-", "==", "!=", "and", "or", "unless")} on (job, instance) ({name}{Choose(Selections)} * {Choose("1", "2")})",
            _ => $"{name} {Choose("+", "-", "*", "/", "==", ">")} on (job, instance) {Selector()}",
        };
    }
}
