namespace Tsdb.Query.Syntax.Tree;

/// <summary>An expression in parentheses.</summary>
/// <param name="Span">The source span, including the parentheses.</param>
/// <param name="Inner">The expression between them.</param>
internal sealed record Paren(TextSpan Span, Expression Inner) : Expression(Span);
