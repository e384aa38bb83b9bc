namespace Tsdb.Ingest.Messages;

/// <summary>Chooses the subscriptions for MQTT topic filters.</summary>
internal static class TopicFilters
{
    private const int MaxWildcardLevels = 10; // which gives 3,071 filters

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

    /// <summary>Returns true if a filter or topic overlaps one of some filters.</summary>
    public static bool OverlapsAny(string one, string[] others) => Array.Exists(others, other => Overlap(one, other));

    /// <summary>Returns the filters that match a topic. In a long one, only the first levels get wildcards.</summary>
    public static IEnumerable<string> Matching(string topic)
    {
        string[] levels = topic.Split('/');
        return Extend([]).Select(filter => string.Join('/', filter)).Where(filter => Overlap(filter, topic));

        IEnumerable<string[]> Extend(string[] start) => start.Length == Math.Min(levels.Length, MaxWildcardLevels)
            ? [[.. start, "#"], [.. start, .. levels[start.Length..]]]
            : [[.. start, "#"], .. Extend([.. start, levels[start.Length]]), .. Extend([.. start, "+"])];
    }

    // It allocates nothing, since each message may be compared with many filters.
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
