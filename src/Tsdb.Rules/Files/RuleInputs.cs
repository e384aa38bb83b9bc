using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Rules.Files;

/// <summary>What the expression of a rule reads.</summary>
/// <param name="Metrics">The matchers of its selectors for the metric name.</param>
/// <param name="RangeMs">Its longest constant range.</param>
internal sealed record RuleInputs(IReadOnlyList<LabelMatcher> Metrics, long RangeMs)
{
    public static RuleInputs Of(Expression expression)
    {
        Expression[] nodes = [.. TreeWalk.SelfAndDescendants(expression)];
        IEnumerable<Duration?> ranges = nodes.Select(node => (node as MatrixSelector)?.Range ?? (node as Subquery)?.Range);
        return new RuleInputs(
            [.. nodes.OfType<VectorSelector>().SelectMany(selector => selector.Matchers).Where(matcher => matcher.Name == LabelNames.MetricName)],
            (long)(1000 * ranges.OfType<DurationLiteral>().Select(range => range.Seconds).DefaultIfEmpty().Max()));
    }
}
