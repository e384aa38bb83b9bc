using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Postings;

/// <summary>Generates series and selectors whose posting lists are short and long, consecutive and scattered.</summary>
internal static class RandomLabels
{
    public static readonly string[] Names = ["__name__", "job", "host", "cluster", "mode", "id", "Early", "rare", "nosuch"];

    public static LabelSet Series(Random random)
    {
        int metric = random.Next(1 + random.Next(30));
        int host = random.Next(40);
        return LabelSet.OfMetric(
            $"v{metric}",
            ("job", $"v{(metric % 5 == 0 ? host % 3 : metric % 2)}"),
            ("host", $"v{host}"),
            ("cluster", "v0"),
            ("mode", metric % 3 == 0 ? $"v{random.Next(8)}" : ""),
            ("id", metric % 4 == 1 ? $"v{random.Next(2000)}" : ""),
            ("Early", random.Next(50) == 0 ? $"v{random.Next(2)}" : ""), // sorts before the metric name
            ("rare", host == 7 && metric > 10 ? "v1" : ""));
    }

    public static LabelMatcher[] Selector(Random random) => [.. Enumerable.Range(0, random.Next(4)).Select(_ => Matcher(random))];

    public static bool Matches(LabelMatcher[] selector, LabelSet labels) =>
        selector.All(matcher => matcher.Matches(CanonicalLabels.ValueOf(labels.Canonical, matcher.NameUtf8.Span)));

    private static LabelMatcher Matcher(Random random)
    {
        var type = (MatchType)random.Next(4);
        string value = $"v{random.Next(1 + random.Next(12))}";
        string[] texts = type is MatchType.Equal or MatchType.NotEqual
            ? [value, value, value, ""]
            : [".*", ".+", "", value + ".*", value + "|", value + "|v1|v17", ".*" + value[1..], "v[0-4]+", $"({value}.+)?"];
        return new LabelMatcher(type, Names[random.Next(1 + random.Next(Names.Length + 3)) % Names.Length], texts[random.Next(texts.Length)]);
    }
}
