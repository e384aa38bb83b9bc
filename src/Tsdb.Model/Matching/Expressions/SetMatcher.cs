namespace Tsdb.Model.Matching.Expressions;

/// <summary>Matches one of the listed values: <c>host_1|host_7</c>.</summary>
/// <param name="sorted">The values, sorted bytewise.</param>
internal sealed class SetMatcher(byte[][] sorted) : ValueMatcher
{
    /// <inheritdoc/>
    public override bool IsMatch(ReadOnlySpan<byte> value) => Find(value) >= 0;

    /// <summary>Returns the length of the longest listed value with which a text starts; -1 if there is none.</summary>
    public int LongestPrefixOf(ReadOnlySpan<byte> text)
    {
        int index;
        while ((index = Find(text)) < ~0)
        {
            // A listed prefix of the text is also one of the value that precedes the text.
            text = text[..text.CommonPrefixLength(sorted[~index - 1])];
        }

        return index >= 0 ? text.Length : -1;
    }

    // The value's index, or else the complement of the next one's.
    private int Find(ReadOnlySpan<byte> value)
    {
        int low = 0;
        int high = sorted.Length - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = sorted[middle].AsSpan().SequenceCompareTo(value);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }
}
