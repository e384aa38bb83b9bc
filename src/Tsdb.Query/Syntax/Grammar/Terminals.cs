using Sprache;
using Tsdb.Query.Syntax.Lexing;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>The terminals of the grammar: parsers of single tokens.</summary>
/// <remarks>
/// In a LINQ rule only the first clause is evaluated at construction; the others run on every use. Parsers named in later clauses must therefore be fields, not
/// built inline.
/// </remarks>
internal static class Terminals
{
    /// <summary><c>(</c></summary>
    public static readonly Parser<Token> LeftParen = Token(TokenKind.LeftParen);

    /// <summary><c>)</c></summary>
    public static readonly Parser<Token> RightParen = Token(TokenKind.RightParen);

    /// <summary><c>,</c></summary>
    public static readonly Parser<Token> Comma = Token(TokenKind.Comma);

    /// <summary><c>]</c></summary>
    public static readonly Parser<Token> RightBracket = Token(TokenKind.RightBracket);

    /// <summary>The end of the query.</summary>
    public static readonly Parser<Token> EndOfInput = Token(TokenKind.EndOfInput);

    /// <summary>A placeholder failure message. The user's message is built from the furthest failure.</summary>
    internal const string Unexpected = "unexpected token";

    /// <summary>Matches one token of any of the given kinds.</summary>
    public static Parser<Token> Token(params ReadOnlySpan<TokenKind> kinds)
    {
        bool[] accepted = Table(kinds);
        string[] expectations = [string.Join(" or ", kinds.ToArray())];
        return input =>
        {
            var cursor = (QueryInput)input;
            Token token = cursor.Token;
            if (accepted[(int)token.Kind])
                return Result.Success(token, token.Kind == TokenKind.EndOfInput ? cursor : cursor.Next);
            cursor.Fail();
            return Result.Failure<Token>(cursor, Unexpected, expectations);
        };
    }

    /// <summary>A lookup table that is true for the given kinds.</summary>
    internal static bool[] Table(ReadOnlySpan<TokenKind> kinds)
    {
        var table = new bool[byte.MaxValue];
        foreach (TokenKind kind in kinds)
            table[(int)kind] = true;
        return table;
    }
}
