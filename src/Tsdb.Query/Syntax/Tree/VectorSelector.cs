using System.Collections.Immutable;
using Tsdb.Model.Matching;

namespace Tsdb.Query.Syntax.Tree;

/// <summary>A selector of series, <c>name{label="value"}</c>: one sample of each, at one point in time.</summary>
/// <param name="Span">The source span, including modifiers.</param>
/// <param name="Name">The metric name before the braces, or null. A name inside the braces is an ordinary matcher.</param>
/// <param name="Matchers">All matchers in source order, followed by the implicit matcher for <paramref name="Name"/>.</param>
internal sealed record VectorSelector(TextSpan Span, string? Name, ImmutableArray<LabelMatcher> Matchers) : Expression(Span)
{
    /// <summary>How far back in time to look (<c>offset 5m</c>); null without the modifier.</summary>
    public Duration? Offset { get; init; }

    /// <summary>The fixed point in time (<c>@ 1609746000</c>); null without the modifier.</summary>
    public AtModifier? At { get; init; }

    /// <summary>How samples outside the range are used at its edges.</summary>
    public RangeEdges Edges { get; init; }
}
