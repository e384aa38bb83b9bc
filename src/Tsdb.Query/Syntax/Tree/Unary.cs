namespace Tsdb.Query.Syntax.Tree;

/// <summary>A sign in front of an expression that is not a number.</summary>
/// <param name="Span">The source span, including the sign.</param>
/// <param name="Negate">True for <c>-</c>, false for <c>+</c>.</param>
/// <param name="Operand">The operand.</param>
internal sealed record Unary(TextSpan Span, bool Negate, Expression Operand) : Expression(Span);
