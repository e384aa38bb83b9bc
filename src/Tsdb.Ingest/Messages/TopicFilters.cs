namespace Tsdb.Ingest.Messages;

/// <summary>Chooses the subscriptions for MQTT topic filters.</summary>
internal static class TopicFilters
{
    private const int MaxWildcardLevels = 10; // which gives 3,071 filters

    /// <summary>Replaces filters that can match one topic by a filter that covers both, because a broker may send a copy for each subscription.</summary>
    public static string[] WithoutOverlaps(IEnumerable<string> filters)
    {
        List<string[]> disjoint = [];
        foreach (string filter in filters)
        {
            string[] levels = filter.Split('/');
            while (disjoint.Find(other => Overlap(levels, other)) is { } overlapping)
            {
                disjoint.Remove(overlapping);
                levels = Cover(levels, overlapping);
            }

            disjoint.Add(levels);
        }

        return [.. disjoint.Select(levels => string.Join('/', levels))];
    }

    /// <summary>Returns true if a topic can match both filters. A topic is a filter that matches only itself.</summary>
    public static bool Overlap(string one, string other) => Overlap(one.Split('/'), other.Split('/'));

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

    // A wildcard does not match a first level that starts with $.
    private static bool Overlap(string[] one, string[] other) => one[0].StartsWith('$') == other[0].StartsWith('$') && RestsOverlap(one, other);

    private static bool RestsOverlap(ReadOnlySpan<string> one, ReadOnlySpan<string> other) =>
        one is ["#"] || other is ["#"] || (one.IsEmpty || other.IsEmpty
            ? one.Length == other.Length
            : (one[0] == other[0] || one[0] == "+" || other[0] == "+") && RestsOverlap(one[1..], other[1..]));

    private static string[] Cover(ReadOnlySpan<string> one, ReadOnlySpan<string> other) =>
        one is ["#"] || other is ["#"] ? ["#"] : one.IsEmpty ? [] : [one[0] == other[0] ? one[0] : "+", .. Cover(one[1..], other[1..])];
}
