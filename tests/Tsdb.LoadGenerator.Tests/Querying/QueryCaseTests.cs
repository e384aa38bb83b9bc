using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Tests.Querying;

public sealed class QueryCaseTests
{
    [TestCase("a | 60 | 15 | up or on", "/api/v1/query_range?query=up%20or%20on&start=40&end=100&step=15")]
    [TestCase("a | 0 | 0 | up", "/api/v1/query?query=up&time=100")]
    [TestCase("a | 60 | 0 | /api/v1/labels", "/api/v1/labels?start=40&end=100")]
    [TestCase("a | 60 | 0 | /api/v1/series up{}", "/api/v1/series?match%5B%5D=up%7B%7D&start=40&end=100")]
    [TestCase("a | 60 | 5 | SELECT $timeFilter,$interval", "/query?db=bench&q=SELECT%20time%20%3E%3D%2040s%20AND%20time%20%3C%20100s%2C5s")]
    public void PathAndQuery_EachKind_BypassesTheCacheUnlessAllowed(string line, string expected)
    {
        Assert.That(QueryCase.Parse(line).PathAndQuery(100, allowsCache: true), Is.EqualTo(expected));
        Assert.That(QueryCase.Parse(line).PathAndQuery(100), Is.EqualTo($"{expected}&nocache=1"));
    }
}
