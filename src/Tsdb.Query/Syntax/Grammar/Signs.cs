using Sprache;
using Tsdb.Query.Syntax.Lexing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>Signs and signed numbers.</summary>
internal static class Signs
{
    /// <summary><c>+</c> or <c>-</c> in front of an operand.</summary>
    public static readonly Parser<Token> Sign = Terminals.Token(TokenKind.Add, TokenKind.Subtract);

    /// <summary>Any number of signs.</summary>
    public static readonly Parser<IReadOnlyList<Token>> Any = Sign.Repeated().Named("signs");

    /// <summary>A number or a duration, as a token.</summary>
    public static readonly Parser<Token> Unsigned = Terminals.Token(TokenKind.Number, TokenKind.Duration);

    /// <summary>A number with at most one sign, for contexts that do not allow expressions. Yields its value and end position.</summary>
    public static readonly Parser<(double Value, int End)> SignedValue = (
        from sign in Sign.XOptional()
        from number in Unsigned
        let value = NumberTokens.Value(number)
        select (sign.IsDefined && IsMinus(sign.Get()) ? -value : value, number.End)).Named("signed number");

    /// <summary>True for <c>-</c>.</summary>
    public static bool IsMinus(Token sign) => sign.Kind == TokenKind.Subtract;

    /// <summary>Applies signs to an expression, folding them into a number literal.</summary>
    public static Expression Apply(IReadOnlyList<Token> signs, Expression operand)
    {
        for (int i = signs.Count - 1; i >= 0; i--)
        {
            TextSpan span = signs[i].Span.Through(operand.Span);
            operand = operand is NumberLiteral number
                ? number with { Span = span, Value = IsMinus(signs[i]) ? -number.Value : number.Value }
                : new Unary(span, IsMinus(signs[i]), operand);
        }

        return operand;
    }

    /// <summary>Applies signs to a duration, folding them into a constant and dropping a unary plus.</summary>
    public static Duration Apply(IReadOnlyList<Token> signs, Duration operand)
    {
        for (int i = signs.Count - 1; i >= 0; i--)
        {
            TextSpan span = signs[i].Span.Through(operand.Span);
            operand = (operand, IsMinus(signs[i])) switch
            {
                (DurationLiteral literal, bool isMinus) => literal with { Span = span, Seconds = isMinus ? -literal.Seconds : literal.Seconds },
                (_, true) => new DurationNegation(span, operand),
                _ => operand with { Span = span },
            };
        }

        return operand;
    }
}
