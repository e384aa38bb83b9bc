using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using TextSpan = Tsdb.Query.Syntax.Tree.TextSpan;

namespace Tsdb.InfluxQL.Syntax.Lexing;

internal enum TokenKind
{
    /// <summary>A keyword, in upper case, or a symbol.</summary>
    Fixed,
    Identifier,

    /// <summary>A string, number, Boolean, duration, regular expression or bound parameter.</summary>
    Constant,

    /// <summary>A word that starts with a digit but is neither a number nor a duration.</summary>
    Malformed,
    End,
}

/// <summary>A token, with its position in the query.</summary>
internal sealed record Token(TokenKind Kind, string Source, int Start, int End, string Text = "", Expression? Value = null)
{
    /// <summary>The items of a bound list; null for any other token.</summary>
    public IReadOnlyList<FieldValue>? Items { get; init; }

    /// <summary>The token as it was written.</summary>
    public string Spelling => Source[Start..End];

    public bool Is(string keywordOrSymbol) => Kind == TokenKind.Fixed && Text == keywordOrSymbol;

    /// <summary>Returns true for an identifier that is a keyword only in some positions.</summary>
    public bool IsWord(string word) => Kind == TokenKind.Identifier && Text.Equals(word, StringComparison.OrdinalIgnoreCase);

    public QuerySyntaxException Error(string reason) => new(Source, new TextSpan(Start, End), reason);

    public QuerySyntaxException Unexpected(string expected) => Error(
        Kind == TokenKind.Malformed ? $"invalid number or duration {Abbreviated}"
        : $"found {(Kind == TokenKind.End ? "the end of the query" : Abbreviated)}, expected {expected}{Hint(expected)}");

    private string Abbreviated => End - Start > 40 ? $"{Source.AsSpan(Start, 40)}..." : Spelling;

    private string Hint(string expected) =>
        Kind == TokenKind.Fixed && char.IsLetter(Text[0]) && expected.StartsWith("a name", StringComparison.Ordinal)
            ? "; a name that is a keyword needs double quotes"
            : "";
}
