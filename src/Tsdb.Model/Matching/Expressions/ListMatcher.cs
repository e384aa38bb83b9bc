namespace Tsdb.Model.Matching.Expressions;

/// <summary>Matches a long list of literals within a pattern, by lookups: <c>.*(a|b|…).*</c>, <c>(a|b|…):\d+</c>.</summary>
internal sealed class ListMatcher(ValueMatcher before, SetMatcher list, ValueMatcher after) : ValueMatcher
{
    private const int MinListBytes = 1024; // an automaton is faster for a shorter list

    /// <summary>Creates a matcher if the flattened expression has this shape; otherwise returns null.</summary>
    public static ListMatcher? TryCreate(RegexNode node, RegexLiterals literals)
    {
        if (node is not RegexConcatenation { Parts: { Count: > 1 } parts } || Count<RegexAssertion>(node) > 0)
        {
            return null;
        }

        int index = parts.Index().MaxBy(part => Count<RegexCharacter>(part.Item)).Index;
        if (literals.SetOf(parts[index]) is not { } values || values.Sum(value => (long)value.Length) < MinListBytes)
        {
            return null;
        }

        // An automaton would run once for each occurrence of a value, which takes quadratic time unless the other side fixes the position.
        (ValueMatcher before, ValueMatcher after) = (Side([.. parts.Take(index)], literals), Side([.. parts.Skip(index + 1)], literals));
        return (before, after) is (SetMatcher, _) or (_, SetMatcher) or (AffixMatcher, AffixMatcher)
            ? new ListMatcher(before, new SetMatcher(values), after)
            : null;
    }

    /// <inheritdoc/>
    public override bool IsMatch(ReadOnlySpan<byte> value)
    {
        bool isBeforeCheap = before is not RegexAutomaton;
        for (int start = 0; start <= value.Length; start++)
        {
            bool isInsideCharacter = start < value.Length && (value[start] & 0xC0) == 0x80;
            if (!isInsideCharacter && (isBeforeCheap
                ? before.IsMatch(value[..start]) && MatchesFromList(value[start..])
                : MatchesFromList(value[start..]) && before.IsMatch(value[..start])))
            {
                return true;
            }
        }

        return false;
    }

    private static int Count<TLeaf>(RegexNode node) => node switch
    {
        RegexConcatenation concatenation => concatenation.Parts.Sum(Count<TLeaf>),
        RegexAlternation alternation => alternation.Alternatives.Sum(Count<TLeaf>),
        RegexRepetition repetition => Count<TLeaf>(repetition.Part),
        _ => node is TLeaf ? 1 : 0,
    };

    private static ValueMatcher Side(RegexNode[] parts, RegexLiterals literals)
    {
        // A wildcard at the edge absorbs an optional neighbor, as in InfluxQL's /.*(a|b).*/, which gets wildcards of its own.
        var node = new RegexConcatenation(parts switch
        {
            [var first, { MatchesEmpty: true }, .. var rest] when IsWildcard(first) => [first, .. rest],
            [.. var rest, { MatchesEmpty: true }, var last] when IsWildcard(last) => [.. rest, last],
            _ => parts,
        });
        return literals.SetOf(node) is { } values ? new SetMatcher(values)
            : AffixMatcher.TryCreate(node) ?? (ValueMatcher)new RegexAutomaton(RegexProgram.Compile(node));

        static bool IsWildcard(RegexNode part) => part is RegexRepetition { Part: RegexCharacter { Set.IsAll: true }, Max: null };
    }

    private bool MatchesFromList(ReadOnlySpan<byte> rest)
    {
        for (int length = rest.Length; length >= 0 && (length = list.LongestPrefixOf(rest[..length])) >= 0; length--)
        {
            if (after.IsMatch(rest[length..]))
            {
                return true;
            }
        }

        return false;
    }
}
