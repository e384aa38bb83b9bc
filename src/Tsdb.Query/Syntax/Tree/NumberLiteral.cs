namespace Tsdb.Query.Syntax.Tree;

/// <summary>A number: decimal, hexadecimal, octal, <c>Inf</c>, <c>NaN</c>, or a duration interpreted as seconds. Includes any leading sign.</summary>
/// <param name="Span">The source span, including the sign.</param>
/// <param name="Value">The number.</param>
/// <param name="IsDuration">True if it was written as a duration (<c>5m</c> is 300), and is therefore printed as one.</param>
internal sealed record NumberLiteral(TextSpan Span, double Value, bool IsDuration = false) : Expression(Span);
