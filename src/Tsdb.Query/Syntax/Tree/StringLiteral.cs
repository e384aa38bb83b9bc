namespace Tsdb.Query.Syntax.Tree;

/// <summary>A string in double quotes, single quotes or backticks.</summary>
/// <param name="Span">The source span, including the quotes.</param>
/// <param name="Value">The text without quotes, escapes resolved.</param>
internal sealed record StringLiteral(TextSpan Span, string Value) : Expression(Span);
