using System.Text;
using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Tests.Querying;

public sealed class QueryResponseTests
{
    private const string Two = """{"metric":{"a":"1","b":"2"},"values":[[10,"1.5"],[20,"NaN"]]},{"metric":{},"values":[[10,"+Inf"]]}""";

    [TestCase("""{"metric":{},"values":[[10,"+Inf"]]},{"metric":{"b":"2","a":"1"},"values":[[10,"1.5000000001"],[20,"NaN"]]}""", null)]
    [TestCase("""{"metric":{},"values":[[10,"+Inf"]]}""", "2 series, the other 1")]
    [TestCase("""{"metric":{},"values":[[10,"+Inf"]]},{"metric":{"a":"1"},"values":[[10,"1.5"]]}""", "the other has no {a=1,b=2}")]
    [TestCase("""{"metric":{},"values":[[10,"+Inf"]]},{"metric":{"a":"1","b":"2"},"values":[[10,"1.5"]]}""", "{a=1,b=2} has 2 points, the other 1")]
    [TestCase(
        """{"metric":{},"values":[[10,"+Inf"]]},{"metric":{"a":"1","b":"2"},"values":[[10,"1.6"],[20,"NaN"]]}""",
        "{a=1,b=2} has 1.5 at 10, the other 1.6 at 10")]
    [TestCase(
        """{"metric":{},"values":[[10,"-Inf"]]},{"metric":{"a":"1","b":"2"},"values":[[10,"1.5"],[20,"NaN"]]}""",
        "{} has Infinity at 10, the other -Infinity at 10")]
    public void FindDifference_OtherResponse_DescribesFirstDifference(string series, string? expected) =>
        Assert.That(Parse(Two).FindDifference(Parse(series), 1e-9), Is.EqualTo(expected));

    [Test]
    public void Parse_VectorResponse_ReadsOnePointPerSeries()
    {
        QueryResponse response = Parse("""{"metric":{"a":"1"},"value":[10,"2"]}""");
        Assert.That(response.FindDifference(Parse("""{"metric":{"a":"1"},"values":[[10,"2"]]}"""), 0), Is.Null);
    }

    [TestCase("""["1970-01-01T00:00:10Z","b",null],["1970-01-01T00:00:10Z","a",1]""", null)]
    [TestCase("""["1970-01-01T00:00:10Z","a",2],["1970-01-01T00:00:10Z","b",null]""", "{cpu,k=v,host=a,f} has 1 at 10, the other 2 at 10")]
    public void FindDifference_InfluxQLRows_IgnoresTheirOrderAtOneTime(string rows, string? expected)
    {
        Assert.That(Table("""["1970-01-01T00:00:10Z","a",1],["1970-01-01T00:00:10Z","b",null]""").FindDifference(Table(rows), 1e-9), Is.EqualTo(expected));

        static QueryResponse Table(string values) => QueryResponse.Parse(Encoding.UTF8.GetBytes(
            $$"""{"results":[{"series":[{"name":"cpu","tags":{"k":"v"},"columns":["time","host","f"],"values":[{{values}}]}]}]}"""));
    }

    [TestCase("time", "[1767225600000000001,\"on\"]", "[1767225600000000001,\"off\"]")]
    [TestCase("time", "[1767225600000000001,1]", "[1767225600000000002,1]")]
    [TestCase("key", "[\"id\",\"a\"]", "[\"id\",\"b\"]")]
    public void FindDifference_OtherStringOrNanosecond_IsFound(string firstColumn, string row, string other)
    {
        Assert.That(Table(row).FindDifference(Table(row), 0), Is.Null);
        Assert.That(Table(row).FindDifference(Table(other), 0), Is.Not.Null);

        QueryResponse Table(string values) => QueryResponse.Parse(Encoding.UTF8.GetBytes(
            $$"""{"results":[{"series":[{"name":"m","columns":["{{firstColumn}}","value"],"values":[{{values}}]}]}]}"""));
    }

    [TestCase("high | 3600 | 60 | up{a=~\"x|y\"} > 90", "/api/v1/query_range?query=up%7Ba%3D~%22x%7Cy%22%7D%20%3E%2090&start=6400&end=10000&step=60&nocache=1")]
    [TestCase("last | 0 | 0 | up", "/api/v1/query?query=up&time=10000&nocache=1")]
    public void PathAndQuery_ParsedLine_RequestsItsRange(string line, string expected) =>
        Assert.That(QueryCase.Parse(line).PathAndQuery(10_000), Is.EqualTo(expected));

    private static QueryResponse Parse(string series) => QueryResponse.Parse(Encoding.UTF8.GetBytes(
        $$$"""{"status":"success","data":{"resultType":"matrix","result":[{{{series}}}]}}"""));
}
