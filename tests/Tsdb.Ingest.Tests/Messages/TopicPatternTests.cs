using Tsdb.Import.Messages;
using Tsdb.Testing.Samples;

namespace Tsdb.Ingest.Tests.Messages;

public sealed class TopicPatternTests
{
    [TestCase("a/{device}", "a/b", "a device=b")]
    [TestCase("a/{device}", "a/", "a ")]
    [TestCase("a/{device}", "a/b/c", null)]
    [TestCase("a/#", "a", "a ")]
    [TestCase("+/a/#", "x/a/y/z", "a topic=x/y/z")]
    [TestCase("{site}/{measurement}", "s/m", "m site=s")]
    [TestCase("/{site}", "/s", "mqtt site=s")]
    [TestCase("#", "$SYS/load", null)]
    [TestCase("$SYS/+?measurement=broker", "$SYS/load", "broker topic=load")]
    public void Match_Topic_GivesItsMeasurementAndTags(string pattern, string topic, string? expected)
    {
        TopicMatch? match = new TopicPattern(pattern).Match(topic);

        string tags = string.Join(',', match?.Tags.Select(tag => $"{tag.Name}={tag.Value}") ?? []);
        Assert.That(match is null ? null : $"{match.Measurement} {tags}", Is.EqualTo(expected));
    }

    [TestCase("", "empty")]
    [TestCase("a/b{c}", "whole level")]
    [TestCase("a/{b}/{b}", "several levels")]
    [TestCase("a/{topic}/#", "several levels")]
    [TestCase("a/{time}", "name of a tag")]
    [TestCase("$share/group/a", "shared")]
    [TestCase("a?zone=UTC", "timezone")]
    [TestCase("a?timezone=Nowhere", "Nowhere")]
    public void Create_InvalidText_SaysWhy(string text, string reason) =>
        Assert.That(() => new TopicPattern(text), Throws.TypeOf<FormatException>().With.Message.Contains(reason));

    [Test]
    public void WithoutOverlaps_RandomFilters_DeliverEachWantedTopicOnce()
    {
        var random = new Random(TestSize.Seed);
        string[] names = ["a", "b", "$c"];
        string[] topics = [.. Enumerable.Range(0, 300).Select(_ => string.Join('/', random.GetItems(names, random.Next(1, 4))))];
        for (int round = 0; round < 300; round++)
        {
            string[] filters =
            [
                .. Enumerable.Range(0, random.Next(1, 5))
                    .Select(_ => string.Join('/', [.. random.GetItems([.. names, "+"], random.Next(3)), random.GetItems([.. names, "+", "#"], 1)[0]])),
            ];
            TopicPattern[] wanted = Array.ConvertAll(filters, filter => new TopicPattern(filter));
            TopicPattern[] subscribed = Array.ConvertAll(TopicFilters.WithoutOverlaps(filters), filter => new TopicPattern(filter));

            IEnumerable<int> copies = topics.Where(topic => wanted.Any(one => one.Match(topic) is not null))
                .Select(topic => subscribed.Count(one => one.Match(topic) is not null));
            Assert.That(copies.Distinct(), Is.All.EqualTo(1), string.Join(' ', filters));
        }
    }

    [TestCase("a/# a/b/#?ignore=true", "a/b/#?ignore=true a/#")]
    [TestCase("a/b/state a/{device}/# a/b/#?ignore=true", "a/b/state a/b/#?ignore=true a/{device}/#")]
    [TestCase("a/{device}/{field} a/b/#?ignore=true", "a/b/#?ignore=true a/{device}/{field}")]
    [TestCase("a/b/#?ignore=true a/b/state", "a/b/state a/b/#?ignore=true")]
    [TestCase("a/# a/b/#?ignore=false", "a/# a/b/#?ignore=false")]
    public void InOrder_PutsAnIgnoredPatternBeforeAllButItsExceptions(string stated, string tried) => Assert.That(
        TopicPattern.InOrder([.. stated.Split(' ').Select(text => new TopicPattern(text))]).Select(pattern => pattern.Text), Is.EqualTo(tried.Split(' ')));
}
