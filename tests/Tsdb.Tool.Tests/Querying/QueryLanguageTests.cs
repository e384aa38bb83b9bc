using Tsdb.Tool.Querying;

namespace Tsdb.Tool.Tests.Querying;

public sealed class QueryLanguageTests
{
    [TestCase("SELECT * FROM m", true)]
    [TestCase("select*from m", true)]
    [TestCase(" -- note\n/* more */ show databases", true)]
    [TestCase("DROP nonsense here", true)]
    [TestCase("select", false)]
    [TestCase("select * from", false)]
    [TestCase("show or drop", false)]
    [TestCase("delete offset 5m", false)]
    [TestCase("select{a=", false)]
    [TestCase("selected total", false)]
    public void IsInfluxQL_OnlyWithItsKeywordAndUnlessValidPromQL(string query, bool expected) =>
        Assert.That(QueryLanguage.IsInfluxQL(query), Is.EqualTo(expected));
}
