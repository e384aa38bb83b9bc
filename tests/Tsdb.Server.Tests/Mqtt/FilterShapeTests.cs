using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

public sealed class FilterShapeTests
{
    [TestCase("a", "a", 0b100u)]
    [TestCase("#", "a/b", 0b11u)]
    [TestCase("a/#", "a", 0b101u)]
    [TestCase("a/+/c", "a/b/c", 0b10100u)]
    [TestCase("+/b/#", "a/b/c/d", 0b1101u)]
    [TestCase("/+/", "//", 0b10100u)]
    public void Shape_WithAMatchingTopic_GivesTheFilter(string filter, string topic, uint shape)
    {
        Assert.That(FilterShape.Of(filter), Is.EqualTo(shape));
        Assert.That(FilterShape.FilterOf(shape, topic), Is.EqualTo(filter));
    }

    [TestCase(26, (1u << 28) - 1)]
    [TestCase(27, 0u)]
    public void Of_ADeepFilter_IsAValidIdentifierOrNone(int levels, uint shape) =>
        Assert.That(FilterShape.Of(string.Concat(Enumerable.Repeat("+/", levels)) + "#"), Is.EqualTo(shape));

    [Test]
    public void FilterOf_AShapeThatCannotMatch_IsNull([Values(0u, 1u, 0b10u, 0b100u, 0b10000u, 0b10001u)] uint shape) =>
        Assert.That(FilterShape.FilterOf(shape, "a/b"), Is.Null);
}
