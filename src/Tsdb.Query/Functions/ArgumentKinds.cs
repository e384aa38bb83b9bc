using System.Collections.Immutable;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions;

/// <summary>The number and kinds of a function's arguments.</summary>
/// <param name="Kinds">The kinds; the last one also applies to any further arguments.</param>
/// <param name="MinCount">The minimum argument count.</param>
/// <param name="MaxCount">The maximum argument count, or <see cref="FunctionSignature.Unlimited"/>.</param>
internal sealed record ArgumentKinds(ImmutableArray<ValueKind> Kinds, int MinCount, int MaxCount)
{
    /// <summary>
    /// True if the second argument is a list of label matchers rather than an expression. It is written as a nameless selector and may match everything.
    /// </summary>
    public bool EndWithConditions { get; init; }

    /// <summary>A fixed argument list.</summary>
    public static ArgumentKinds Of(params ReadOnlySpan<ValueKind> kinds) => new([.. kinds], kinds.Length, kinds.Length);

    /// <summary>A list of <paramref name="minCount"/> to <paramref name="maxCount"/> arguments.</summary>
    public static ArgumentKinds Between(int minCount, int maxCount, params ReadOnlySpan<ValueKind> kinds) => new([.. kinds], minCount, maxCount);
}
