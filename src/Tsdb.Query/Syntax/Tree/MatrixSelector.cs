namespace Tsdb.Query.Syntax.Tree;

/// <summary>A selector with a range, <c>name[5m]</c>: all samples of the range.</summary>
/// <param name="Span">The source span, including modifiers.</param>
/// <param name="Selector">The series selector, which also holds the offset, <c>@</c> and edge modifiers.</param>
/// <param name="Range">The length of the range.</param>
internal sealed record MatrixSelector(TextSpan Span, VectorSelector Selector, Duration Range) : Expression(Span);
