namespace Tsdb.Model.Matching.Expressions;

/// <summary>Evaluates zero-width assertions.</summary>
internal static class RegexPlace
{
    /// <summary>Returns true if a condition holds at an offset in the value.</summary>
    public static bool Holds(RegexCondition condition, ReadOnlySpan<byte> value, int place) => condition switch
    {
        RegexCondition.BeginText => place == 0,
        RegexCondition.EndText => place == value.Length,
        RegexCondition.BeginLine => place == 0 || value[place - 1] == '\n',
        RegexCondition.EndLine => place == value.Length || value[place] == '\n',
        RegexCondition.WordBoundary => IsWordBoundary(value, place),
        RegexCondition.NoWordBoundary => !IsWordBoundary(value, place),
        _ => true,
    };

    private static bool IsWordBoundary(ReadOnlySpan<byte> value, int place)
    {
        bool wasWord = place > 0 && ByteClasses.IsWord(value[place - 1]);
        bool isWord = place < value.Length && ByteClasses.IsWord(value[place]);
        return wasWord != isWord;
    }
}
