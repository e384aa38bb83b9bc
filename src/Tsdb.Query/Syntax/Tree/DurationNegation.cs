namespace Tsdb.Query.Syntax.Tree;

/// <summary>A negated duration.</summary>
/// <param name="Span">The source span, including the sign.</param>
/// <param name="Operand">The operand.</param>
internal sealed record DurationNegation(TextSpan Span, Duration Operand) : Duration(Span);
