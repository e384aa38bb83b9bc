using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>A modifier of a binary operator, or several.</summary>
/// <param name="End">The index after its last code unit.</param>
/// <param name="Apply">Applies the modifier.</param>
internal sealed record MatchingPart(int End, Func<VectorMatching, VectorMatching> Apply)
{
    /// <summary>Composes this modifier with the next one, which may be null.</summary>
    public MatchingPart Then(MatchingPart? next) =>
        next is null ? this : new MatchingPart(next.End, matching => next.Apply(Apply(matching)));
}
