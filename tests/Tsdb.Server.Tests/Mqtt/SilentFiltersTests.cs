using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

public sealed class SilentFiltersTests
{
    [Test]
    public void Take_ReturnsTheKeptOnesThatNoTopicHasMatched_AndOnlyOnce()
    {
        var filters = new SilentFilters(["a/+", "b/#", "c/+", "d", "renewed"]);

        Array.ForEach(["a/x", "b/x/y", "c/x/y", "a/y"], filters.Note);
        filters.Keep(["a/+", "b/#", "c/+", "d"]);

        Assert.That(filters.Take(), Is.EqualTo(["c/+", "d"]));
        Assert.That(filters.Take(), Is.Empty);
    }
}
