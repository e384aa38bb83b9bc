using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;
using Tsdb.Sql;

namespace Tsdb.Rules.Files;

/// <summary>What the expression of a rule reads.</summary>
/// <param name="Metrics">The matchers of its selectors for the metric name.</param>
/// <param name="RangeMs">Its longest constant range.</param>
/// <param name="FilledRangeMs">The longest of those whose result depends on more than the last sample.</param>
/// <param name="Probes">For each selector of anything but alerts, an expression for the series that it finds.</param>
internal sealed record RuleInputs(IReadOnlyList<LabelMatcher> Metrics, long RangeMs, long FilledRangeMs, IReadOnlyList<string> Probes)
{
    /// <summary>True if it reads the series of alerts, so that an alert can keep itself firing.</summary>
    public bool ReadsAlerts => Metrics.Any(IsAlerts);

    /// <summary>True if missing series can give it a result, as with <c>absent(up)</c>, <c>x or vector(0)</c> or <c>a unless b</c>.</summary>
    public bool ReactsToAbsence { get; init; }

    /// <summary>Its selectors, without ranges and modifiers.</summary>
    public IReadOnlyList<string> Selectors { get; private init; } = [];

    /// <summary>The matchers that every series of its result satisfies.</summary>
    public IReadOnlyList<LabelMatcher> OfResult { get; private init; } = [];

    /// <summary>The bucket bounds and quantiles that it names, and that have several spellings.</summary>
    public IReadOnlyList<NamedBound> Bounds { get; private init; } = [];

    /// <summary>A query that reads the clock may have a range as long as its longest interval, and an alert may test for missing rows.</summary>
    public static RuleInputs Of(QueryTimeUse sql, bool isAlerting)
    {
        long rangeMs = sql.ReadsClock ? (long)sql.LongestInterval.TotalMilliseconds : 0;
        return new RuleInputs(Metrics: [], rangeMs, rangeMs, Probes: []) { ReactsToAbsence = sql.ReadsClock && isAlerting };
    }

    public static RuleInputs Of(Expression expression)
    {
        Expression[] nodes = [.. TreeWalk.SelfAndDescendants(expression)];
        VectorSelector[] selectors = [.. nodes.OfType<VectorSelector>()];
        MatrixSelector[] ranges = [.. nodes.OfType<MatrixSelector>()];
        IEnumerable<Expression> lastOnly = nodes.OfType<Call>().Where(call => call.Function is "last_over_time" or "present_over_time")
            .SelectMany(call => call.Arguments).OfType<MatrixSelector>();
        IEnumerable<string> probes =
            from selector in selectors
            where !selector.Matchers.Any(IsAlerts)
            let range = Array.Find(ranges, one => ReferenceEquals(one.Selector, selector))
            select range is null ? ExpressionPrinter.Print(selector) : $"last_over_time({ExpressionPrinter.Print(range)})";
        return new RuleInputs(
            [.. selectors.SelectMany(selector => selector.Matchers).Where(matcher => matcher.Name == LabelNames.MetricName)],
            LongestOf(nodes), LongestOf(nodes.Except<Expression>(lastOnly, ReferenceEqualityComparer.Instance)), [.. probes.Distinct()])
        {
            Selectors = [.. selectors.Select(one => ExpressionPrinter.Print(new VectorSelector(one.Span, one.Name, one.Matchers))).Distinct()],
            ReactsToAbsence = selectors is not []
                && nodes.Any(node => node is Call { Function: "absent" or "absent_over_time" or "vector" } or Binary { Operator: BinaryOperator.Unless }),
            OfResult = [.. ResultMatchers.Of(expression).DistinctBy(matcher => matcher.ToString())],
            Bounds = NamedBound.AllIn(selectors),
        };
    }

    private static bool IsAlerts(LabelMatcher matcher) => matcher is { Name: LabelNames.MetricName, Type: Model.Matching.MatchType.Equal, Value: "ALERTS" };

    private static long LongestOf(IEnumerable<Expression> nodes) => (long)(1000 * nodes
        .Select(node => (node as MatrixSelector)?.Range ?? (node as Subquery)?.Range).OfType<DurationLiteral>().Select(range => range.Seconds)
        .DefaultIfEmpty().Max());
}
