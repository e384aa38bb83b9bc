namespace Tsdb.Model.Matching.Expressions;

/// <summary>Removes a leading <c>^</c> and a trailing <c>$</c>, which are redundant because matching is fully anchored.</summary>
internal static class RegexAnchors
{
    /// <summary>Returns the expression without redundant anchors.</summary>
    public static RegexNode Strip(RegexNode node) =>
        Strip(node, RegexCondition.BeginText | RegexCondition.BeginLine, RegexCondition.EndText | RegexCondition.EndLine);

    // The conditions before and after the node are known only if it is at the start or end of the value; otherwise they are None.
    private static RegexNode Strip(RegexNode node, RegexCondition before, RegexCondition after)
    {
        switch (node)
        {
            case RegexAssertion assertion when ((before | after) & assertion.Condition) != 0:
                return RegexNode.Empty;
            case RegexAlternation alternation:
                return new RegexAlternation([.. alternation.Alternatives.Select(alternative => Strip(alternative, before, after))]);
            case RegexConcatenation concatenation:
                return Strip(concatenation, before, after);
            default:
                return node;
        }
    }

    private static RegexConcatenation Strip(RegexConcatenation concatenation, RegexCondition before, RegexCondition after)
    {
        var parts = new List<RegexNode>();
        int last = concatenation.Parts.Count - 1;
        for (int i = 0; i <= last; i++)
        {
            RegexNode part = Strip(concatenation.Parts[i], i == 0 ? before : RegexCondition.None, i == last ? after : RegexCondition.None);
            if (part is RegexConcatenation inner)
            {
                parts.AddRange(inner.Parts); // flatten, so that adjacent literals are detected
            }
            else
            {
                parts.Add(part);
            }
        }

        return new RegexConcatenation(parts);
    }
}
