using Tsdb.Cluster.Nodes;

namespace Tsdb.Cluster.Tests.Nodes;

public sealed class OwnHostNameTests
{
    [TestCase(null, true, "a.example.org")]
    [TestCase(null, false, "a")]
    [TestCase("a", true, "a")]
    [TestCase("a.example.org", false, "a.example.org")]
    [TestCase("renamed", true, "a.example.org")]
    public void Choose_KeepsTheRegisteredName_OtherwisePrefersTheFullOne(string? registered, bool resolves, string expected) =>
        Assert.That(OwnHostName.Choose("a.example.org", registered, _ => resolves), Is.EqualTo(expected));
}
