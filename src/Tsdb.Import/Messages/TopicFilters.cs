namespace Tsdb.Import.Messages;

/// <summary>Chooses the subscriptions for MQTT topic filters.</summary>
internal static class TopicFilters
{
    /// <summary>Replaces filters that can match one topic by a filter that covers both, because a broker may send a copy for each subscription.</summary>
    public static string[] WithoutOverlaps(IEnumerable<string> filters)
    {
        List<string> disjoint = [];
        foreach (string filter in filters)
        {
            string cover = filter;
            while (disjoint.Find(other => Overlap(cover, other)) is { } overlapping)
            {
                disjoint.Remove(overlapping);
                cover = string.Join('/', Cover(cover.Split('/'), overlapping.Split('/')));
            }

            disjoint.Add(cover);
        }

        return [.. disjoint];
    }

    /// <summary>Returns true if a topic can match both filters. A topic is a filter that matches only itself.</summary>
    /// <remarks>A wildcard does not match a first level that starts with $.</remarks>
    public static bool Overlap(string one, string other) => one.StartsWith('$') == other.StartsWith('$') && RestsOverlap(one, other);

    /// <summary>Returns true if a filter matches every topic of another.</summary>
    public static bool Covers(string wide, string narrow) => Overlap(wide, narrow) && string.Join('/', Cover(wide.Split('/'), narrow.Split('/'))) == wide;

    private static bool RestsOverlap(ReadOnlySpan<char> one, ReadOnlySpan<char> other)
    {
        if (one is "#" || other is "#")
        {
            return true;
        }

        ReadOnlySpan<char> level = FirstLevel(one), otherLevel = FirstLevel(other);
        ReadOnlySpan<char> rest = one[level.Length..], otherRest = other[otherLevel.Length..];
        return (level is "+" || otherLevel is "+" || level.SequenceEqual(otherLevel))
            && (rest.IsEmpty || otherRest.IsEmpty ? rest is "" or "/#" && otherRest is "" or "/#" : RestsOverlap(rest[1..], otherRest[1..]));
    }

    private static ReadOnlySpan<char> FirstLevel(ReadOnlySpan<char> filter) => filter.IndexOf('/') is >= 0 and int end ? filter[..end] : filter;

    private static string[] Cover(ReadOnlySpan<string> one, ReadOnlySpan<string> other) =>
        one is ["#"] || other is ["#"] ? ["#"] : one.IsEmpty ? [] : [one[0] == other[0] ? one[0] : "+", .. Cover(one[1..], other[1..])];
}
