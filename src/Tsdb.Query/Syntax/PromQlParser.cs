using Sprache;
using Tsdb.Query.Syntax.Grammar;
using Tsdb.Query.Syntax.Lexing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax;

/// <summary>Parses PromQL. Thread-safe.</summary>
internal static class PromQlParser
{
    /// <summary>Parses a query into a syntax tree, without semantic checks.</summary>
    /// <param name="query">The query text.</param>
    /// <exception cref="QuerySyntaxException">The text is not PromQL or exceeds <see cref="SyntaxLimits.Default"/>.</exception>
    public static Expression Parse(string query) => Parse(query, SyntaxLimits.Default);

    /// <summary>Parses a query into a syntax tree, without semantic checks.</summary>
    /// <param name="query">The query text.</param>
    /// <param name="limits">The size limits.</param>
    /// <exception cref="QuerySyntaxException">The text is not PromQL or exceeds a limit.</exception>
    public static Expression Parse(string query, SyntaxLimits limits) => ParseUntil(query, limits, CancellationToken.None);

    internal static Expression ParseUntil(string query, SyntaxLimits limits, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(limits);
        var tokens = new QueryTokens(query, limits, stop);
        if (tokens[0].Kind == TokenKind.EndOfInput)
            throw new QuerySyntaxException(query, default, "no expression found in input");
        IResult<Expression> result = Expressions.Query(tokens.At(0));
        return result.WasSuccessful ? result.Value : throw WithLanguageHint(query, tokens.Error());
    }

    private static QuerySyntaxException WithLanguageHint(string query, QuerySyntaxException error)
    {
        string[] words = query.Split((char[]?)null, 2, StringSplitOptions.RemoveEmptyEntries);
        return words is [var first, _] && first.ToUpperInvariant() is "SELECT" or "SHOW" or "DELETE" or "DROP" or "CREATE"
            ? new QuerySyntaxException(query, error.Span, $"{error.Reason}; this looks like InfluxQL, not PromQL: use /query, or QueryInfluxQLAsync in .NET")
            : error;
    }
}
