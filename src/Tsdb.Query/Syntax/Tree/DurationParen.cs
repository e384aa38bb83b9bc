namespace Tsdb.Query.Syntax.Tree;

/// <summary>A duration in parentheses.</summary>
/// <param name="Span">The source span, including the parentheses.</param>
/// <param name="Inner">The duration between them.</param>
internal sealed record DurationParen(TextSpan Span, Duration Inner) : Duration(Span);
