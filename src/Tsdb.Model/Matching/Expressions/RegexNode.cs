namespace Tsdb.Model.Matching.Expressions;

/// <summary>An immutable node of a parsed regular expression. Groups are omitted if captures are not needed.</summary>
internal abstract record RegexNode
{
    /// <summary>Matches the empty string.</summary>
    public static RegexNode Empty { get; } = new RegexConcatenation([]);

    /// <summary>True if the node can match the empty string, assuming that all assertions succeed.</summary>
    public bool MatchesEmpty => this switch
    {
        RegexCharacter => false,
        RegexConcatenation concatenation => concatenation.Parts.All(part => part.MatchesEmpty),
        RegexAlternation alternation => alternation.Alternatives.Any(alternative => alternative.MatchesEmpty),
        RegexRepetition repetition => repetition.Min == 0 || repetition.Part.MatchesEmpty,
        RegexGroup group => group.Part.MatchesEmpty,
        _ => true,
    };
}

/// <summary>Matches one code point of a set. An empty set matches nothing.</summary>
internal sealed record RegexCharacter(RuneSet Set) : RegexNode;

/// <summary>A concatenation.</summary>
internal sealed record RegexConcatenation(IReadOnlyList<RegexNode> Parts) : RegexNode;

/// <summary>Matches one of several alternatives.</summary>
internal sealed record RegexAlternation(IReadOnlyList<RegexNode> Alternatives) : RegexNode;

/// <summary>A repetition.</summary>
/// <param name="Part">The repeated node.</param>
/// <param name="Min">The minimum count.</param>
/// <param name="Max">The maximum count; null if unbounded.</param>
/// <param name="IsLazy">True for a non-greedy repetition. Affects only captures, not which values match.</param>
internal sealed record RegexRepetition(RegexNode Part, int Min, int? Max, bool IsLazy) : RegexNode;

/// <summary>A capture group.</summary>
/// <param name="Part">The group's content.</param>
/// <param name="Number">The group's number: 1 for the first parenthesis of the expression.</param>
internal sealed record RegexGroup(RegexNode Part, int Number) : RegexNode;

/// <summary>Matches the empty string where a condition holds.</summary>
internal sealed record RegexAssertion(RegexCondition Condition) : RegexNode;
