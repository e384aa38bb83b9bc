using Tsdb.Import.Messages;

namespace Tsdb.Ingest.Tests.Messages;

public sealed class TopicOverlapTests
{
    [Test]
    public void Overlap_OfAllShortFilters_IsTrueIfATopicMatchesBoth()
    {
        string[] topics = [.. Paths(["a", "ab", ""], 3)];
        string[] filters = ["#", .. Paths(["a", "ab", "", "+"], 3), .. Paths(["a", "", "+"], 2).Select(start => start + "/#")];
        Dictionary<string, HashSet<string>> matched =
            filters.ToDictionary(filter => filter, filter => topics.Where(topic => Matches(filter.Split('/'), topic.Split('/'))).ToHashSet());

        Assert.That(
            from one in filters from other in filters where TopicFilters.Overlap(one, other) != matched[one].Overlaps(matched[other]) select (one, other),
            Is.Empty);
    }

    [TestCase("#", "$SYS/a", false)]
    [TestCase("+/a", "$SYS/a", false)]
    [TestCase("$SYS/#", "$SYS/a", true)]
    [TestCase("a/+", "a/$b", true)]
    public void Overlap_WithADollar_ExcludesOnlyAFirstWildcard(string filter, string topic, bool overlaps) =>
        Assert.That(TopicFilters.Overlap(filter, topic), Is.EqualTo(overlaps));

    private static IEnumerable<string> Paths(string[] levels, int maxCount) =>
        maxCount == 0 ? [] : [.. levels, .. levels.SelectMany(first => Paths(levels, maxCount - 1).Select(rest => $"{first}/{rest}"))];

    private static bool Matches(string[] filter, string[] topic) =>
        filter is ["#"]
        || (filter is [] || topic is [] ? filter.Length == topic.Length : (filter[0] == "+" || filter[0] == topic[0]) && Matches(filter[1..], topic[1..]));
}
