namespace Tsdb.Model.Matching.Expressions;

/// <summary>An immutable node of a parsed regular expression. Groups are omitted if captures are not needed.</summary>
internal abstract record RegexNode
{
    /// <summary>Matches the empty string.</summary>
    public static RegexNode Empty { get; } = new RegexConcatenation([]);

    /// <summary>Whether the empty string is among what may match, assertions taken to hold.</summary>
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

/// <summary>Matches one code point of a set; a set without code points matches nothing.</summary>
internal sealed record RegexCharacter(RuneSet Set) : RegexNode;

/// <summary>Matches each part in turn.</summary>
internal sealed record RegexConcatenation(IReadOnlyList<RegexNode> Parts) : RegexNode;

/// <summary>Matches one of several alternatives.</summary>
internal sealed record RegexAlternation(IReadOnlyList<RegexNode> Alternatives) : RegexNode;

/// <summary>Matches a part several times.</summary>
/// <param name="Part">What is repeated.</param>
/// <param name="Min">The minimum count.</param>
/// <param name="Max">The maximum count; null if unbounded.</param>
/// <param name="IsLazy">Whether few times are tried first: the same values match, but groups may hold other parts of them.</param>
internal sealed record RegexRepetition(RegexNode Part, int Min, int? Max, bool IsLazy) : RegexNode;

/// <summary>Matches a part and remembers where.</summary>
/// <param name="Part">What is matched.</param>
/// <param name="Number">The group's number: 1 for the first parenthesis of the expression.</param>
internal sealed record RegexGroup(RegexNode Part, int Number) : RegexNode;

/// <summary>Matches the empty string where a condition holds.</summary>
internal sealed record RegexAssertion(RegexCondition Condition) : RegexNode;
