namespace Tsdb.Query.Syntax.Tree;

/// <summary>A length of time in a range, a subquery or an offset: a constant or an expression over constants and the query's own step and range.</summary>
/// <param name="Span">The source span.</param>
internal abstract record Duration(TextSpan Span);
