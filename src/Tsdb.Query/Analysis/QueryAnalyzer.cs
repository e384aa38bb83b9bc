using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Text;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Analysis;

/// <summary>Semantic analysis: detects unknown functions, wrong argument kinds and counts, and invalid vector matching.</summary>
internal static class QueryAnalyzer
{
    /// <summary>Checks a query.</summary>
    /// <param name="query">The query text, for the position in the error.</param>
    /// <param name="expression">The tree of the query.</param>
    /// <param name="features">The enabled language features.</param>
    /// <returns>The query's value kind.</returns>
    /// <exception cref="QuerySyntaxException">The query is invalid. Reports the first error, worded as in Prometheus.</exception>
    public static ValueKind Check(string query, Expression expression, QueryFeatures features)
    {
        ArgumentNullException.ThrowIfNull(features);
        foreach (Expression node in TreeWalk.SelfAndDescendants(expression))
        {
            if (node is Call call && FunctionTable.Find(call.Function) is null)
            {
                var name = new TextSpan(call.Span.Start, call.Span.Start + call.Function.Length);
                string hint = call.Function == "holt_winters" ? "; Prometheus 3 renamed it to double_exponential_smoothing" : "";
                throw new QuerySyntaxException(query, name, $"unknown function with name {QuotedText.Quote(call.Function)}{hint}");
            }
        }

        ValueKind kind = new KindChecker(query).Check(expression);
        foreach (Expression node in TreeWalk.SelfAndDescendants(expression))
        {
            if (FeatureRules.FindDisabled(node, features) is var (what, setting))
                throw new QuerySyntaxException(query, node.Span, $"{what} is disabled (setting {setting})");
        }

        return kind;
    }
}
