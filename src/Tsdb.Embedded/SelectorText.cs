using Tsdb.Model.Matching;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Embedded;

/// <summary>Parses series selectors, with the rules of the server's <c>match[]</c> parameter.</summary>
internal static class SelectorText
{
    /// <summary>Returns the matchers of a selector.</summary>
    /// <param name="selector">The text.</param>
    /// <param name="mayMatchAll">Whether it may match every series, as <c>{__name__=~".*"}</c> does. At least one matcher is still required.</param>
    /// <exception cref="QuerySyntaxException">The text is not such a selector.</exception>
    public static IReadOnlyList<LabelMatcher> Parse(string selector, bool mayMatchAll)
    {
        ArgumentNullException.ThrowIfNull(selector);
        Expression expression = PromQlParser.Parse(selector);
        if (expression is not VectorSelector { Offset: null, At: null, Edges: RangeEdges.Plain } parsed)
        {
            throw new QuerySyntaxException(selector, expression.Span, $"\"{selector}\" is not a series selector");
        }

        return parsed.Matchers.IsEmpty || (!mayMatchAll && parsed.Matchers.All(matcher => matcher.MatchesEmpty))
            ? throw new QuerySyntaxException(selector, expression.Span, "a selector must contain at least one non-empty matcher")
            : parsed.Matchers;
    }
}
