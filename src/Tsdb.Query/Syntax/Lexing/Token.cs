using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax.Lexing;

/// <summary>A lexical token.</summary>
/// <param name="Kind">The token kind.</param>
/// <param name="Source">The whole query text.</param>
/// <param name="Start">Index of its first code unit.</param>
/// <param name="End">The index after its last code unit.</param>
internal readonly record struct Token(TokenKind Kind, string Source, int Start, int End)
{
    public TextSpan Span => new(Start, End);

    /// <summary>The source text of the token.</summary>
    public ReadOnlySpan<char> Text => Source.AsSpan(Start, End - Start);

    /// <summary>Creates a syntax error at this token.</summary>
    public QuerySyntaxException Error(string reason) => new(Source, Span, reason);
}
