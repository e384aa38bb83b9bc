using Sprache;
using Tsdb.InfluxQL.Syntax.Lexing;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>The parsers of single tokens, and combinators that choose by the next token.</summary>
/// <remarks>The next token always decides between alternatives. So nothing is parsed twice, and a parser that does not match throws the syntax error.</remarks>
internal static class Terminals
{
    /// <summary>Returns the next token without consuming it.</summary>
    public static readonly Parser<Token> Peek = input => Result.Success(((TokenInput)input).Token, input);

    public static readonly Parser<Token> AnyToken = input => Result.Success(((TokenInput)input).Token, input.Advance());

    public static readonly Parser<string> Identifier =
        AnyToken.Select(token => token.Kind == TokenKind.Identifier ? token.Text : throw token.Unexpected("a name"));

    public static readonly Parser<RegexLiteral> Regex = AnyToken.Select(token => token.Value as RegexLiteral ?? throw token.Unexpected("a regular expression"));

    public static readonly Parser<long> Natural = AnyToken.Select(token =>
        token.Value is Literal { Value: { Type: FieldType.Signed64 } value } && value.AsInt64() >= 0 ? value.AsInt64() : throw token.Unexpected("an integer"));

    public static readonly Parser<int> Count = Natural.Select(int.CreateSaturating);

    public static readonly Parser<long> Duration = AnyToken.Select(token =>
        token.Value is DurationLiteral { Months: 0, Nanoseconds: >= 0 } duration ? duration.Nanoseconds : throw token.Unexpected("a duration"));

    /// <summary>A database name. Unlike in InfluxDB it needs no quotes if it is a keyword, starts with a digit or contains hyphens or dots.</summary>
    public static readonly Parser<string> DatabaseName = UnquotedName(alsoDots: true);

    /// <summary>Consumes a keyword or symbol.</summary>
    public static Parser<Token> Expect(string text) => AnyToken.Select(token => token.Is(text) ? token : throw token.Unexpected(text));

    /// <summary>Consumes a keyword or symbol if it is next.</summary>
    public static Parser<bool> Accept(string text) => Clause(text, Parse.Return(true), false);

    /// <summary>Consumes a keyword or symbol, and then parses the rest.</summary>
    public static Parser<T> After<T>(string text, Parser<T> rest) => Expect(text).Then(_ => rest);

    /// <summary>An optional clause that starts with a keyword or symbol.</summary>
    public static Parser<T> Clause<T>(string text, Parser<T> rest, T absent) =>
        input => ((TokenInput)input).Token.Is(text) ? rest(input.Advance()) : Result.Success(absent, input);

    /// <inheritdoc cref="Clause{T}(string, Parser{T}, T)"/>
    public static Parser<T?> Clause<T>(string text, Parser<T> rest)
        where T : class => Clause<T?>(text, rest, null);

    /// <summary>Consumes one of several keywords, and then parses what belongs to it.</summary>
    public static Parser<T> Choice<T>(params (string Keyword, Parser<T> Parser)[] alternatives)
    {
        Dictionary<string, Parser<T>> rests = alternatives.ToDictionary();
        return AnyToken.Then(token => token.Kind == TokenKind.Fixed && rests.TryGetValue(token.Text, out Parser<T>? rest)
            ? rest
            : throw token.Unexpected(string.Join(", ", rests.Keys)));
    }

    /// <summary>One or more items with a symbol between them.</summary>
    public static Parser<IReadOnlyList<T>> SeparatedBy<T>(this Parser<T> item, string symbol) => input =>
    {
        var items = new List<T>();
        while (true)
        {
            IResult<T> result = item(input);
            items.Add(result.Value);
            if (!((TokenInput)result.Remainder).Token.Is(symbol))
            {
                return Result.Success<IReadOnlyList<T>>(items, result.Remainder);
            }

            input = result.Remainder.Advance();
        }
    };

    /// <summary>A quoted identifier, or words and hyphens without blanks between them.</summary>
    public static Parser<string> UnquotedName(bool alsoDots) => input =>
    {
        var at = (TokenInput)input;
        (Token first, int end) = (at.Token, at.Position);
        for (; at.Position == end && !at.AtEnd && at.Token.Spelling.All(IsPart); at = at.Next)
        {
            end = at.Token.End;
        }

        return end > first.Start ? Result.Success(first.Source[first.Start..end], at) : Identifier(input);

        bool IsPart(char c) => char.IsLetterOrDigit(c) || c is '_' or '-' || (alsoDots && c == '.');
    };
}
