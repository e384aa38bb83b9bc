namespace Tsdb.Testing.Samples;

/// <summary>Compares long sequences. NUnit's <c>Is.EqualTo</c> boxes each item and inspects its type, which can take longer than the code under test.</summary>
public static class Sequences
{
    /// <summary>Describes the first difference between two sequences; null when they are equal.</summary>
    public static string? Difference<T>(IEnumerable<T> actual, IEnumerable<T> expected)
    {
        T[] found = actual as T[] ?? [.. actual];
        T[] wanted = expected as T[] ?? [.. expected];
        int index = found.AsSpan().CommonPrefixLength(wanted);
        return index == found.Length && index == wanted.Length
            ? null
            : $"{found.Length} items where {wanted.Length} are expected; at index {index}: {ItemOf(found)} instead of {ItemOf(wanted)}";

        string ItemOf(T[] items) => index < items.Length ? $"{items[index]}" : "the end";
    }
}
