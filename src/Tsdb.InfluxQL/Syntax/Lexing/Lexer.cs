using System.Collections.Frozen;
using System.Text;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Syntax.Lexing;

/// <summary>Splits a query into tokens, and enforces the limits on length and nesting that bound the recursion of all later stages.</summary>
/// <param name="source">The query.</param>
/// <param name="parameters">Looks up the bound parameters. Each becomes one constant, so a value can never change the query's structure.</param>
/// <param name="limits">The limits.</param>
internal sealed class Lexer(string source, Func<string, BoundValue?>? parameters, SyntaxLimits limits)
{
    private static readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> Keywords =
        ("ALL ALTER ANALYZE AND ANY AS ASC BEGIN BY CARDINALITY CONTINUOUS CREATE DATABASE DATABASES DEFAULT DELETE DESC DESTINATIONS DIAGNOSTICS DISTINCT " +
        "DROP DURATION END EVERY EXACT EXPLAIN FALSE FIELD FOR FROM GRANT GRANTS GROUP GROUPS IN INF INSERT INTO KEY KEYS KILL LIMIT MEASUREMENT " +
        "MEASUREMENTS NAME OFFSET ON OR ORDER PASSWORD POLICIES POLICY PRIVILEGES QUERIES QUERY READ REPLICATION RESAMPLE RETENTION REVOKE SELECT SERIES " +
        "SET SHARD SHARDS SHOW SLIMIT SOFFSET STATS SUBSCRIPTION SUBSCRIPTIONS TAG TO TRUE USER USERS VALUES WHERE WITH WRITE")
        .Split(' ').ToFrozenSet(StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();

    private static readonly string[] Symbols =
        ["=~", "!~", "!=", "<>", "<=", ">=", "::", "=", "(", ")", ",", "<", ">", ".", "*", "/", "+", "-", "%", "&", "|", "^", ";", ":"];

    private readonly List<Token> _tokens = [];
    private int _start;
    private int _at;
    private int _depth;

    // A slash divides after an operand. Anywhere else it starts a regular expression.
    private bool FollowsOperand => _tokens is [.., var last] && (last.Kind != TokenKind.Fixed || last.Text is ")" or "FIELD" or "TAG");

    /// <summary>Returns the tokens. The last one is <see cref="TokenKind.End"/>.</summary>
    /// <exception cref="QuerySyntaxException">A token is invalid, or a limit is exceeded.</exception>
    public List<Token> Read(CancellationToken stop)
    {
        if (source.Length > limits.MaxLength)
        {
            throw Error($"the query has {source.Length} characters, more than the limit of {limits.MaxLength} (setting {nameof(limits.MaxLength)})");
        }

        for (SkipBlanks(); _at < source.Length; SkipBlanks())
        {
            stop.ThrowIfCancellationRequested();
            _tokens.Add(source[_at] switch
            {
                '\'' => Constant(new Literal(FieldValue.From(Quoted()))),
                '"' => Finish(TokenKind.Identifier, Quoted()),
                '/' when !FollowsOperand => Regex(),
                '$' => Parameter(),
                var first when char.IsAsciiDigit(first) || (first == '.' && char.IsAsciiDigit(Peek(1))) => Number(),
                var first when IsWordPart(first) => Word(),
                _ => Symbol(),
            });
        }

        _tokens.Add(Finish(TokenKind.End));
        return _tokens;
    }

    private static bool IsWordPart(char c) => char.IsLetterOrDigit(c) || c == '_';

    private static DurationLiteral? DurationOf(ReadOnlySpan<char> text) => text switch
    {
        [] or ['-'] => null,
        ['-', .. var rest] => NumberText.TryParse(rest) is DurationLiteral length ? new DurationLiteral(-length.Nanoseconds, -length.Months) : null,
        _ => NumberText.TryParse(text) as DurationLiteral,
    };

    private char Peek(int ahead = 0) => _at + ahead < source.Length ? source[_at + ahead] : '\0';

    private Token Finish(TokenKind kind, string text = "") => new(kind, source, _start, _at, text);

    private Token Constant(Expression value) => new(TokenKind.Constant, source, _start, _at, Value: value);

    private QuerySyntaxException Error(string reason) => Finish(TokenKind.Malformed).Error(reason);

    private ReadOnlySpan<char> TakeWhile(Func<char, bool> belongs)
    {
        int from = _at;
        while (_at < source.Length && belongs(source[_at]))
        {
            _at++;
        }

        return source.AsSpan(from, _at - from);
    }

    private void SkipBlanks()
    {
        while (true)
        {
            TakeWhile(char.IsWhiteSpace);
            _start = _at;
            if ((Peek(), Peek(1)) is ('-', '-'))
            {
                TakeWhile(c => c != '\n');
            }
            else if ((Peek(), Peek(1)) is ('/', '*'))
            {
                _at = source.IndexOf("*/", _at + 2, StringComparison.Ordinal) is >= 0 and int end ? end + 2 : throw Error("unterminated comment");
            }
            else
            {
                return;
            }
        }
    }

    private Token Word()
    {
        ReadOnlySpan<char> word = TakeWhile(IsWordPart);
        return !Keywords.TryGetValue(word, out string? keyword) ? Finish(TokenKind.Identifier, word.ToString())
            : keyword is "TRUE" or "FALSE" ? Constant(new Literal(FieldValue.From(keyword == "TRUE")))
            : Finish(TokenKind.Fixed, keyword);
    }

    private Token Number()
    {
        TakeWhile(char.IsAsciiDigit);
        if (Peek() == '.')
        {
            _at++;
        }

        TakeWhile(IsWordPart);
        return NumberText.TryParse(source.AsSpan(_start, _at - _start)) is { } value ? Constant(value) : Finish(TokenKind.Malformed);
    }

    private Token Symbol()
    {
        foreach (string symbol in Symbols)
        {
            if (source.AsSpan(_at).StartsWith(symbol))
            {
                _at += symbol.Length;
                _depth += symbol switch { "(" => 1, ")" => -1, _ => 0 };
                return _depth <= limits.MaxNesting
                    ? Finish(TokenKind.Fixed, symbol)
                    : throw Error($"the query is nested deeper than the limit of {limits.MaxNesting} (setting {nameof(limits.MaxNesting)})");
            }
        }

        throw Error($"unexpected character U+{(int)source[_at]:X4}{(char.IsAscii(Peek()) && !char.IsControl(Peek()) ? $" ({Peek()})" : "")}");
    }

    private Token Parameter()
    {
        _at++;
        string name = Peek() == '"' ? Quoted() : TakeWhile(IsWordPart).ToString();
        return parameters?.Invoke(name) switch
        {
            BoundScalar scalar => Constant(new Literal(scalar.Value) { Widened = (parameters(BoundScalar.WidenedName(name)) as BoundScalar)?.Value }),
            BoundDuration bound when DurationOf(bound.Text) is { } duration => Constant(duration with { IsParameter = true }),
            BoundDuration => throw Error($"the parameter {name} is not a duration, such as 5m"),
            BoundRegex regex => Regex(regex.Pattern),
            BoundList list when _tokens is [.., var last] && last.Is("IN") => Finish(TokenKind.Constant) with { Items = list.Items },
            BoundList => throw Error($"the parameter {name} must be a string or another single value here: a list is used as in room IN ${name}"),
            _ => throw Error($"missing parameter: {name}"),
        };
    }

    private string Quoted()
    {
        char quote = source[_at++];
        var text = new StringBuilder();
        for (; Peek() != quote; _at++)
        {
            if (_at >= source.Length || Peek() == '\n')
            {
                throw Error(quote == '"' ? "unterminated quoted identifier" : "unterminated string");
            }

            text.Append(Peek() != '\\' ? Peek() : Escaped());
        }

        _at++;
        return text.ToString();
    }

    private char Escaped()
    {
        _at++;
        return Peek() switch
        {
            'n' => '\n',
            '\\' or '"' or '\'' => Peek(),
            _ => throw Error("invalid escape sequence: a backslash must be followed by n, a quote or another backslash"),
        };
    }

    private Token Regex()
    {
        var text = new StringBuilder();
        for (_at++; Peek() != '/'; _at++)
        {
            if (_at >= source.Length || Peek() == '\n')
            {
                throw Error("unterminated regular expression");
            }

            _at += (Peek(), Peek(1)) is ('\\', '/') ? 1 : 0;
            text.Append(Peek());
        }

        _at++;
        return Regex(text.ToString());
    }

    private Token Regex(string pattern)
    {
        try
        {
            return Constant(new RegexLiteral(UnanchoredRegex.Compile(pattern)));
        }
        catch (ArgumentException invalid)
        {
            throw Error(invalid.Message);
        }
    }
}
