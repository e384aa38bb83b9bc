using Sprache;
using Tsdb.Query.Syntax.Lexing;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>The parser's position in the token list. There is one cached object per token, so moving does not allocate.</summary>
/// <remarks>Sprache's own input moves by characters and allocates a dictionary for each, which makes it several times slower.</remarks>
internal sealed class QueryInput : IInput
{
    private readonly QueryTokens _tokens;
    private Dictionary<object, object>? _memos;

    /// <summary>Called only by <see cref="QueryTokens"/>.</summary>
    public QueryInput(QueryTokens tokens, int index)
    {
        _tokens = tokens;
        Index = index;
    }

    /// <summary>The token index.</summary>
    public int Index { get; }

    public Token Token => _tokens[Index];

    /// <summary>The position after the token.</summary>
    public QueryInput Next => _tokens.At(Index + 1);

    /// <inheritdoc/>
    public string Source => Token.Source;

    /// <inheritdoc/>
    public char Current => Source[Position];

    /// <inheritdoc/>
    public bool AtEnd => Token.Kind is TokenKind.EndOfInput or TokenKind.Error;

    /// <inheritdoc/>
    public int Position => Token.Start;

    /// <inheritdoc/>
    public int Line => Source.AsSpan(0, Position).Count('\n') + 1;

    /// <inheritdoc/>
    public int Column => Position - Source.AsSpan(0, Position).LastIndexOf('\n');

    /// <inheritdoc/>
    public IDictionary<object, object> Memos => _memos ??= [];

    /// <inheritdoc/>
    public IInput Advance() => Next;

    /// <inheritdoc/>
    public bool Equals(IInput? other) => ReferenceEquals(this, other);

    /// <summary>Records that a terminal failed to match here.</summary>
    public void Fail() => _tokens.Fail(Index);

    /// <summary>Records the context of a failure, unless a more specific one is already recorded.</summary>
    public void Explain(string explanation) => _tokens.Explain(explanation);
}
