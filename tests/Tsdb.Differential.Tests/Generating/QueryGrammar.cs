using Tsdb.Differential.Tests.Data;
using Tsdb.Differential.Tests.Querying;

namespace Tsdb.Differential.Tests.Generating;

/// <summary>Generates queries and their evaluation times. Deterministic for a given seed.</summary>
internal sealed class QueryGrammar
{
    private const int Depth = 3;

    private readonly Random _random;
    private readonly SelectorGrammar _selectors;
    private readonly VectorGrammar _vectors;
    private readonly BinaryGrammar _binaries;

    public QueryGrammar(Random random)
    {
        _random = random;
        Usage = new Usage(random);
        Usage.Expect(Language.All);
        _selectors = new SelectorGrammar(random, Usage);
        _vectors = new VectorGrammar(random, Usage, _selectors);
        _binaries = new BinaryGrammar(random, Usage, _selectors, _vectors);
    }

    /// <summary>The language features used so far.</summary>
    public Usage Usage { get; }

    /// <summary>The next query.</summary>
    public QueryRequest Next()
    {
        string query = Query();
        long start = DataSeries.StartSeconds + _random.Next(600, 5000);
        if (query.StartsWith("sort", StringComparison.Ordinal) || _random.Next(3) == 0)
        {
            return new QueryRequest(query, start + (_random.Next(2) * 0.25));
        }

        int step = _selectors.Choose([7, 15, 30, 60, 120]);
        return new QueryRequest(query, start, start + (step * _random.Next(0, 30)) + 3, step);
    }

    private string Query() => _random.Next(25) switch
    {
        0 => _binaries.OfScalars(Depth),
        1 => _vectors.OfLabels([], Depth),
        2 => $"{Usage.Count("count_values")}{(_random.Next(2) == 0 ? " by (job) " : "")}"
            + $"(\"number\", {_selectors.Instant(_selectors.MetricOf(MetricKind.Integer))})",
        >= 3 and < 9 => Other(),
        _ => _vectors.Any(Depth),
    };

    private string Other()
    {
        string name = Usage.Pick(Language.OtherFunctions);
        string inner = _vectors.Any(Depth - 1);
        return name switch
        {
            "absent" => $"absent({_selectors.Choose(["nothing", "nothing{job=\"x\", code=~\"a|b\"}", _selectors.Instant(_selectors.AnyMetric()), inner])})",
            "absent_over_time" =>
                $"absent_over_time({_selectors.Choose(["nothing{a=\"b\"}", "nothing", "flapping{shard=\"1\", job=\"api\", instance=\"a:80\"}"])}[2m])",
            "label_replace" => $"label_replace({inner}, "
                + $"\"{_selectors.Choose(["new", "new", "job"])}\", \"{_selectors.Choose(["$1", "x-${1}-y", "$0", "v$1v", "$$"])}\", "
                + $"\"{_selectors.Choose(["instance", "job", "absent"])}\", "
                + $"\"{_selectors.Choose(["(.*):(.*)", "(.*)", "a(.)i", "(?P<x>[a-z]+).*", "([a-z]+|[0-9]*)*:?.*", "(.*?)(b|:)?.*"])}\")",
            "label_join" => $"label_join({inner}, \"{_selectors.Choose(["new", "code"])}\", \"{_selectors.Choose(["-", ""])}\", "
                + "\"instance\", \"job\", \"absent\")",
            "sort_by_label" or "sort_by_label_desc" => $"{name}({inner}, {_selectors.Choose(["\"instance\", \"job\"", "\"job\"", "\"absent\""])})",
            "histogram_quantile" => $"histogram_quantile({_selectors.Quantile()}, {Buckets()})",
            // Prometheus 3.5 returns no fraction if the lower bound is in the first bucket, so use higher bounds (docs/using/promql.md).
            "histogram_fraction" => "histogram_fraction("
                + $"{_selectors.Choose(["1.5", "2", "1.01"])}, {_selectors.Choose(["2.2", "1.7", "1", "Inf"])}, {Buckets()})",
            "info" => $"info({_selectors.Plain(_selectors.MetricOf(MetricKind.Counter, MetricKind.Integer))}"
                + $"{_selectors.Choose(["", ", {region=\"eu\"}", ", {version=~\".+\"}", ", {__name__=\"build_info\"}"])})",
            "vector" => $"vector({_vectors.Scalar(Depth)})",
            _ when name.StartsWith("histogram", StringComparison.Ordinal) && _random.Next(2) == 0 => $"{name}({inner}) or {_vectors.Any(1)}",
            _ => $"{name}({inner})",
        };
    }

    private string Buckets()
    {
        string name = _random.Next(5) == 0 ? "broken_bucket" : "latency_seconds_bucket";
        return _random.Next(5) switch
        {
            0 => name,
            1 => $"sum by (le) (rate({name}[5m]))",
            2 => $"sum by (job, le) (increase({name}[2m]))",
            3 => $"{name} * 1.5",
            _ => $"rate({name}[{_selectors.Choose(["1m", "5m"])}])",
        };
    }
}
