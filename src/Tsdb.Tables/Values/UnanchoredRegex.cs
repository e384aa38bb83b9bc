using Tsdb.Model.Matching;
using Tsdb.Model.Matching.Expressions;

namespace Tsdb.Tables.Values;

/// <summary>Translates a query's regular expressions, which match anywhere and whose dot excludes newlines, to the anchored ones of label matchers.</summary>
internal static class UnanchoredRegex
{
    /// <exception cref="ArgumentException">The expression is invalid.</exception>
    public static RegexPattern Compile(string text)
    {
        RegexNode node = RegexParser.Parse(text); // wrapping could hide unbalanced parentheses, and would shift the position in the error

        // Grafana writes variables as ^(a|b)$. Without the wildcards, that is a set of values, which the index looks up directly.
        return RegexPattern.Parse($"{Wildcard(RegexCondition.BeginText)}(?-s:{text}){Wildcard(RegexCondition.EndText)}");

        string Wildcard(RegexCondition edge) => IsAnchored(node, edge) ? "" : ".*";
    }

    private static bool IsAnchored(RegexNode node, RegexCondition edge) => node switch
    {
        RegexAssertion assertion => assertion.Condition == edge,
        RegexConcatenation { Parts: { Count: > 0 } parts } => IsAnchored(edge == RegexCondition.BeginText ? parts[0] : parts[^1], edge),
        RegexAlternation alternation => alternation.Alternatives.All(alternative => IsAnchored(alternative, edge)),
        _ => false,
    };
}
