namespace Tsdb.Model.Matching.Expressions;

/// <summary>Evaluates zero-width assertions.</summary>
internal static class RegexAssertions
{
    /// <summary>Returns true if a condition holds at an offset in the value.</summary>
    public static bool Holds(RegexCondition condition, ReadOnlySpan<byte> value, int offset) => condition switch
    {
        RegexCondition.BeginText => offset == 0,
        RegexCondition.EndText => offset == value.Length,
        RegexCondition.BeginLine => offset == 0 || value[offset - 1] == '\n',
        RegexCondition.EndLine => offset == value.Length || value[offset] == '\n',
        RegexCondition.WordBoundary => IsWordBoundary(value, offset),
        RegexCondition.NoWordBoundary => !IsWordBoundary(value, offset),
        _ => true,
    };

    private static bool IsWordBoundary(ReadOnlySpan<byte> value, int offset)
    {
        bool wasWord = offset > 0 && ByteClasses.IsWord(value[offset - 1]);
        bool isWord = offset < value.Length && ByteClasses.IsWord(value[offset]);
        return wasWord != isWord;
    }
}
