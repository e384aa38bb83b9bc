using System.Collections.Immutable;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>A parenthesized list of label names, as used by <c>by</c>, <c>on</c> and <c>group_left</c>.</summary>
/// <param name="Names">The names in the order written.</param>
/// <param name="Span">The source span, including the parentheses.</param>
internal readonly record struct LabelList(ImmutableArray<string> Names, TextSpan Span);
