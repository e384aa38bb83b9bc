using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

public sealed class SilentFiltersTests
{
    [Test]
    public void Value_IsTheKeptOnesThatNoTopicHasMatchedSoFar()
    {
        var filters = new SilentFilters(["a/+", "b/#", "c/+", "d", "renewed"]);

        Array.ForEach(["a/x", "b/x/y", "c/x/y", "a/y"], filters.Note);
        filters.Keep(["a/+", "b/#", "c/+", "d"]);

        Assert.That(filters.Value, Is.EqualTo(["c/+", "d"]));
        filters.Note("d");
        Assert.That(filters.Value, Is.EqualTo(["c/+"]));
    }
}
