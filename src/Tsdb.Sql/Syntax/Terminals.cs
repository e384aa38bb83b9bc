using System.Runtime.CompilerServices;
using Sprache;

namespace Tsdb.Sql.Syntax;

/// <summary>Parsers of single tokens, and combinators that never backtrack: a rule that has consumed a token must succeed.</summary>
internal static class Terminals
{
    private static readonly HashSet<string> Reserved = [.. "select from where having union and or not as when then else case distinct".Split(' ')];

    // These may be columns, but are aliases only after AS.
    private static readonly HashSet<string> ClauseWords =
    [
        .. "group order limit offset window join inner left right full cross outer asof on using with between in is like ilike".Split(' '),
        .. "except intersect natural lateral qualify fetch into for pivot unpivot tablesample semi anti similar collate isnull notnull".Split(' '),
    ];

    public static readonly Parser<Token> AnyName = Take(token => token.Kind is TokenKind.Word or TokenKind.QuotedName, "a name");

    public static readonly Parser<Token> Identifier = Take(IsName, "a name");

    public static readonly Parser<Token> Quoted = Take(token => token.Kind == TokenKind.String, "a string");

    public static readonly Parser<Token> Alias = OneOf(
        "an alias", After("as", OneOf("an alias", AnyName, Quoted)), Take(token => IsName(token) && !ClauseWords.Contains(token.Keyword), "an alias"));

    public static readonly Parser<Token[]> NameList = Identifier.Commas().InParentheses();

    public static Parser<Token> Take(Func<Token, bool> test, string expected) =>
        input => test((Token)input) ? Result.Success((Token)input, input.Advance()) : Fail<Token>(input, expected);

    /// <summary>Takes any of some words or symbols.</summary>
    public static Parser<Token> Key(params string[] words) => Take(token => words.Contains(token.Keyword), string.Join(" or ", words).ToUpperInvariant());

    public static Parser<T> After<T>(string word, Parser<T> rest) => Key(word).Then(_ => rest);

    public static Parser<T> Before<T>(this Parser<T> parser, string word) => parser.Then(value => Key(word).Return(value));

    public static Parser<T> InParentheses<T>(this Parser<T> parser) => After("(", parser.Before(")"));

    /// <summary>Chooses a rule by the next tokens.</summary>
    public static Parser<T> Choose<T>(Func<Token, Parser<T>> choice) => input =>
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return choice((Token)input)(input);
    };

    public static Parser<T> OneOf<T>(string expected, params Parser<T>[] rules) => input =>
        rules.Select(rule => rule(input)).FirstOrDefault(result => result.WasSuccessful || result.Remainder != input) ?? Fail<T>(input, expected);

    public static Parser<T?> OrNull<T>(this Parser<T> parser)
        where T : class => input =>
        {
            IResult<T> result = parser(input);
            return result.WasSuccessful || result.Remainder != input ? result : Result.Success<T?>(null, input);
        };

    public static Parser<T[]> Commas<T>(this Parser<T> item) => item.SeparatedBy(",");

    public static Parser<T[]> SeparatedBy<T>(this Parser<T> item, string separator) =>
        from first in item
        from rest in After(separator, item).XMany()
        select (T[])[first, .. rest];

    /// <summary>Extends a value to the right for as long as a function has a rule for the next token.</summary>
    public static Parser<T> Chain<T>(this Parser<T> first, Func<T, Token, Parser<T>?> extension) => input =>
    {
        IResult<T> result = first(input);
        while (result.WasSuccessful && extension(result.Value, (Token)result.Remainder) is { } rule)
        {
            result = rule(result.Remainder);
        }

        return result;
    };

    private static bool IsName(Token token) => token.Kind == TokenKind.QuotedName || (token.Kind == TokenKind.Word && !Reserved.Contains(token.Text));

    private static IResult<T> Fail<T>(IInput input, string expected) => Result.Failure<T>(input, expected, []);
}
