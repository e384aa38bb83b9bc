namespace Tsdb.Query.Syntax.Tree;

/// <summary>A node of a query's syntax tree. Immutable and safe to share between threads.</summary>
/// <remarks>The tree is purely syntactic. Analysis checks names, types and matching rules.</remarks>
/// <param name="Span">The source span.</param>
internal abstract record Expression(TextSpan Span);
