using Tsdb.Query.Syntax.Lexing;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>The tokens of one query and the furthest position at which parsing failed. Not thread-safe.</summary>
/// <remarks>
/// Sprache's repetitions and options silently abandon an unfinished alternative and report the error at its start. The real error is at the furthest position
/// where a terminal was missing, which this class records.
/// </remarks>
internal sealed class QueryTokens
{
    private readonly List<Token> _tokens;
    private readonly QueryInput?[] _inputs;
    private readonly string? _lexicalError;
    private readonly CancellationToken _stop;
    private int _furthest = -1;
    private string? _explanation;

    /// <summary>Tokenizes the query.</summary>
    /// <param name="text">The query.</param>
    /// <param name="limits">The size limits.</param>
    /// <param name="stop">Cancels the parsing, which compiles regular expressions.</param>
    /// <exception cref="QuerySyntaxException">The query exceeds a limit.</exception>
    public QueryTokens(string text, SyntaxLimits limits, CancellationToken stop = default)
    {
        _stop = stop;
        _tokens = Lexer.Scan(text, limits, out _lexicalError);
        _inputs = new QueryInput?[_tokens.Count];
    }

    /// <summary>The token at <paramref name="index"/>.</summary>
    public Token this[int index] => _tokens[index];

    /// <summary>The position before the token at <paramref name="index"/>.</summary>
    public QueryInput At(int index)
    {
        _stop.ThrowIfCancellationRequested();
        return _inputs[index] ??= new QueryInput(this, index);
    }

    /// <summary>Records that a terminal failed to match at <paramref name="index"/>.</summary>
    public void Fail(int index)
    {
        if (index <= _furthest)
            return;
        _furthest = index;
        _explanation = null;
    }

    /// <summary>Records the context of the furthest failure, unless one is already recorded.</summary>
    public void Explain(string explanation) => _explanation ??= explanation;

    /// <summary>The error at the furthest failure.</summary>
    public QuerySyntaxException Error()
    {
        Token token = _tokens[Math.Max(_furthest, 0)];
        return token.Kind == TokenKind.Error
            ? token.Error(_lexicalError!)
            : token.Error($"unexpected {TokenKinds.Describe(token)}{_explanation}");
    }
}
