using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>The parameter <c>match[]</c>: series selectors.</summary>
internal static class SelectorParameter
{
    public const string Name = "match[]";

    private static readonly ParsedQueries Parsed = new(); // dashboard variables repeat their selectors

    /// <summary>Reads a request's selectors, each as its matchers; empty when it has none.</summary>
    /// <param name="parameters">The request's parameters.</param>
    /// <param name="mayMatchAll">Whether a selector may match every series, as <c>{__name__=~".*"}</c> does. At least one matcher is still required.</param>
    /// <param name="tenant">The tenant whose cache of parsed selectors to use; null to use none.</param>
    /// <exception cref="RequestException">A selector is invalid, or matches everything when that is not allowed.</exception>
    public static IReadOnlyList<IReadOnlyList<LabelMatcher>> Read(RequestParameters parameters, bool mayMatchAll = false, TenantId? tenant = null) =>
        [.. parameters.All(Name).Select(text => Parse(Name, text, mayMatchAll, tenant))];

    /// <summary>As <see cref="Read"/>, but there must be at least one selector.</summary>
    /// <exception cref="RequestException">No selector is given, or <see cref="Read"/> rejects one.</exception>
    public static IReadOnlyList<IReadOnlyList<LabelMatcher>> ReadRequired(RequestParameters parameters, bool mayMatchAll = false, TenantId? tenant = null) =>
        Read(parameters, mayMatchAll, tenant) is { Count: > 0 } selectors
            ? selectors
            : throw new RequestException(StatusCodes.Status400BadRequest, "no match[] parameter provided");

    /// <summary>Parses the selector of another parameter, which may match everything.</summary>
    /// <exception cref="RequestException">It is invalid.</exception>
    public static IReadOnlyList<LabelMatcher> ParseAny(string name, string text) => Parse(name, text, mayMatchAll: true, tenant: null);

    private static IReadOnlyList<LabelMatcher> Parse(string name, string text, bool mayMatchAll, TenantId? tenant)
    {
        try
        {
            Expression parsed = tenant is { } owner ? Parsed.Get(text, owner) : PromQlParser.Parse(text);
            if (parsed is not VectorSelector { Offset: null, At: null, Edges: RangeEdges.Plain } selector)
            {
                throw RequestException.InvalidParameter(name, $"\"{text}\" is not a series selector");
            }

            return selector.Matchers.IsEmpty || (!mayMatchAll && selector.Matchers.All(matcher => matcher.MatchesEmpty))
                ? throw RequestException.InvalidParameter(name, $"{name} must contain at least one non-empty matcher")
                : selector.Matchers;
        }
        catch (QuerySyntaxException error)
        {
            throw RequestException.InvalidParameter(name, error.Message);
        }
    }
}
