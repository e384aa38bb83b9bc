using Sprache;
using Tsdb.InfluxQL.Syntax.Lexing;
using Tsdb.Query.Syntax;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>A position in the token list. Sprache's own input moves by characters, which is several times slower.</summary>
internal sealed class TokenInput : IInput
{
    private readonly Shared _shared;
    private readonly int _index;

    public TokenInput(List<Token> tokens, SyntaxLimits limits, CancellationToken stop) => _shared = new Shared(tokens, limits, stop);

    private TokenInput(Shared shared, int index)
    {
        shared.Stop.ThrowIfCancellationRequested();
        (_shared, _index) = (shared, index);
    }

    public Token Token => _shared.Tokens[_index];

    /// <summary>The position after the token; at the end, this one.</summary>
    public TokenInput Next => field ??= AtEnd ? this : new TokenInput(_shared, _index + 1);

    public string Source => Token.Source;

    public char Current => Source[Position];

    public bool AtEnd => Token.Kind == TokenKind.End;

    public int Position => Token.Start;

    public int Line => Source.AsSpan(0, Position).Count('\n') + 1;

    public int Column => Position - Source.AsSpan(0, Position).LastIndexOf('\n');

    public IDictionary<object, object> Memos => field ??= new Dictionary<object, object>();

    public IInput Advance() => Next;

    public bool Equals(IInput? other) => ReferenceEquals(this, other);

    /// <summary>Counts the token as an operator. A chain of operators is as deep a tree as nested parentheses, so it needs a limit too.</summary>
    public void CountOperator()
    {
        if (++_shared.Operators > _shared.Limits.MaxOperators)
        {
            throw Token.Error(
                $"the statement has more operators than the limit of {_shared.Limits.MaxOperators} (setting {nameof(SyntaxLimits.MaxOperators)})");
        }
    }

    /// <summary>Takes back operators that do not become part of the tree.</summary>
    public void UncountOperators(int count) => _shared.Operators -= count;

    public void StartStatement() => _shared.Operators = 0;

    private sealed record Shared(List<Token> Tokens, SyntaxLimits Limits, CancellationToken Stop)
    {
        public int Operators { get; set; }
    }
}
