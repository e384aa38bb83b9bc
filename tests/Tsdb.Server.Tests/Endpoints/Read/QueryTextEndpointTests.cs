using System.Text.Json.Nodes;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>Compares responses with ones recorded from Prometheus 3.5, ignoring only the properties that Prometheus added in later versions.</summary>
public sealed class QueryTextEndpointTests
{
    private const string Up =
        """{"matchers":[{"name":"__name__","type":"=","value":"up"}],"name":"up","offset":0,"startOrEnd":null,"timestamp":null,"type":"vectorSelector"}""";

    private static readonly string[] LaterMembers = ["anchored", "smoothed", "fillValues"];

    private RunningServer _server = null!;

    private static IEnumerable<TestCaseData> Trees =>
    [
        new("rate(http_requests_total{job=\"api\",code!~\"5..\"}[5m:1m] offset 3m)",
            """{"args":[{"expr":{"matchers":[{"name":"job","type":"=","value":"api"},{"name":"code","type":"!~","value":"5.."}""" +
            """,{"name":"__name__","type":"=","value":"http_requests_total"}]""" +
            ""","name":"http_requests_total","offset":0,"startOrEnd":null,"timestamp":null,"type":"vectorSelector"}""" +
            ""","offset":180000,"range":300000,"startOrEnd":null,"step":60000,"timestamp":null,"type":"subquery"}],"func":{"argTypes":["matrix"]""" +
            ""","name":"rate","returnType":"vector","variadic":0},"type":"call"}"""),
        new(
            "1 > bool 2",
            """{"bool":true,"lhs":{"type":"numberLiteral","val":"1"},"matching":null,"op":">","rhs":{"type":"numberLiteral","val":"2"},"type":"binaryExpr"}"""),
        new("\"x\"", """{"type":"stringLiteral","val":"x"}"""),
        new("quantile without(a) (0.9, {\"http.metric\", a=\"b\"})",
            """{"expr":{"matchers":[{"name":"__name__","type":"=","value":"http.metric"},{"name":"a","type":"=","value":"b"}]""" +
            ""","name":"","offset":0,"startOrEnd":null,"timestamp":null,"type":"vectorSelector"},"grouping":["a"]""" +
            ""","op":"quantile","param":{"type":"numberLiteral","val":"0.9"},"type":"aggregation","without":true}"""),
        new(
            "foo[5]",
            """{"matchers":[{"name":"__name__","type":"=","value":"foo"}]""" +
            ""","name":"foo","offset":0,"range":5000,"startOrEnd":null,"timestamp":null,"type":"matrixSelector"}"""),
        new(
            "foo offset -5m",
            """{"matchers":[{"name":"__name__","type":"=","value":"foo"}]""" +
            ""","name":"foo","offset":-300000,"startOrEnd":null,"timestamp":null,"type":"vectorSelector"}"""),
        new(
            "foo @ 1.5",
            """{"matchers":[{"name":"__name__","type":"=","value":"foo"}]""" +
            ""","name":"foo","offset":0,"startOrEnd":null,"timestamp":1500,"type":"vectorSelector"}"""),
        new(
            "foo @ start()",
            """{"matchers":[{"name":"__name__","type":"=","value":"foo"}]""" +
            ""","name":"foo","offset":0,"startOrEnd":"start","timestamp":null,"type":"vectorSelector"}"""),
        new("sum(foo offset (1m+1m))",
            """{"expr":{"matchers":[{"name":"__name__","type":"=","value":"foo"}]""" +
            ""","name":"foo","offset":0,"startOrEnd":null,"timestamp":null,"type":"vectorSelector"},"grouping":[]""" +
            ""","op":"sum","param":null,"type":"aggregation","without":false}"""),
        new("time() + 5m",
            """{"bool":false,"lhs":{"args":[],"func":{"argTypes":[],"name":"time","returnType":"scalar","variadic":0},"type":"call"}""" +
            ""","matching":null,"op":"+","rhs":{"type":"numberLiteral","val":"300"},"type":"binaryExpr"}"""),
        new(
            "vector(-0)",
            """{"args":[{"type":"numberLiteral","val":"-0"}],"func":{"argTypes":["scalar"],"name":"vector","returnType":"vector","variadic":0}""" +
            ""","type":"call"}"""),
        new(
            "up == bool up",
            $$"""{"bool":true,"lhs":{{Up}},"matching":{"card":"one-to-one","include":[],"labels":[],"on":false},"op":"==","rhs":{{Up}},"type":"binaryExpr"}"""),
        new(
            "up * on() group_right() up",
            $$"""{"bool":false,"lhs":{{Up}},"matching":{"card":"one-to-many","include":[],"labels":[],"on":true},"op":"*","rhs":{{Up}},"type":"binaryExpr"}"""),
        new("(up)", $$"""{"expr":{{Up}},"type":"parenExpr"}"""),
        new("-up", $$"""{"expr":{{Up}},"op":"-","type":"unaryExpr"}"""),
        new("Inf", """{"type":"numberLiteral","val":"+Inf"}"""),
    ];

    [OneTimeSetUp]
    public async Task StartAsync() =>
        _server = await RunningServer.StartAsync(("Query:MaxLength", "500"), ("Query:MaxNesting", "5"), ("Query:FillModifiers", "false"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCaseSource(nameof(Trees))]
    public async Task ParseQuery_Expression_ReturnsPrometheusAst(string query, string tree)
    {
        Response response = await _server.PostFormAsync("/api/v1/parse_query", ("query", query));
        JsonNode data = JsonNode.Parse(response.Data.GetRawText())!;
        RemoveLaterMembers(data);
        Assert.That(JsonNode.DeepEquals(data, JsonNode.Parse(tree)), Is.True, data.ToJsonString());
    }

    [Test]
    public async Task Query_LongDuration_KeepsItsLastMillisecond()
    {
        await _server.WriteAsync("/write?precision=ms", "old v=1 1001");
        (string, string)[] request = [("query", "old_v[200d1ms]"), ("time", "17280001.001")];

        Assert.That((await _server.PostFormAsync("/api/v1/parse_query", request)).Data.GetProperty("range").GetInt64(), Is.EqualTo(17_280_000_001));
        Assert.That((await _server.PostFormAsync("/api/v1/query", request)).Data.GetProperty("result").GetArrayLength(), Is.EqualTo(1));
    }

    [TestCase("foo/bar", "foo / bar")]
    [TestCase("sum(rate(a{z=\"1\",b=~'x'}[5m]))by(job)", "sum by (job) (rate(a{b=~\"x\",z=\"1\"}[5m]))")]
    [TestCase("quantile without(a) (0.9, {\"http.metric\", a=\"b\"})", "quantile without (a) (0.9, {__name__=\"http.metric\",a=\"b\"})")]
    [TestCase("foo @ 1.5", "foo @ 1.500")]
    [TestCase("foo[5]", "foo[5s]")]
    public async Task FormatQuery_Expression_ReturnsCanonicalForm(string query, string text)
    {
        Response response = await _server.GetAsync($"/api/v1/format_query?query={Uri.EscapeDataString(query)}");
        Assert.That(response.Data.GetString(), Is.EqualTo(text));
    }

    [Test]
    public async Task FormatQuery_LongExpression_IsWrapped()
    {
        string query = string.Join(" + ", Enumerable.Repeat("some_rather_long_metric_name", 5));
        Response response = await _server.PostFormAsync("/api/v1/format_query", ("query", query));
        Assert.That(response.Data.GetString(), Does.Contain("\n+\n  some_rather_long_metric_name"));
    }

    [TestCase("", "no expression found in input")]
    [TestCase("sum(", "1:5: parse error: unclosed left parenthesis")]
    [TestCase("up\n+ \"ä\" ]", "2:8: parse error: unexpected right bracket ']'")]
    [TestCase("rate(up)", "1:6: parse error: expected type range vector in call to function \"rate\", got instant vector")]
    [TestCase("((((((1))))))", "1:6: parse error: brackets are nested too deeply, more than the limit of 5 (setting Query:MaxNesting)")]
    [TestCase("up + fill(0) up", "1:1: parse error: the fill modifier is disabled (setting Query:FillModifiers)")]
    public async Task AnyEndpoint_BadQuery_ReportsPositionAndCause(string query, string reason)
    {
        using (Assert.EnterMultipleScope())
        {
            foreach (string endpoint in (string[])["format_query", "parse_query", "query_exemplars", "query"])
            {
                Response response = await _server.PostFormAsync($"/api/v1/{endpoint}", ("query", query));
                Assert.That(response.Status, Is.EqualTo(400));
                Assert.That(response.Json.GetProperty("errorType").GetString(), Is.EqualTo("bad_data"));
                Assert.That(response.Json.GetProperty("error").GetString(), Does.StartWith("invalid parameter \"query\": ").And.EndsWith(reason));
            }
        }
    }

    [Test]
    public async Task Query_LongerThanTheLimit_NamesTheSetting()
    {
        Response response = await _server.PostFormAsync("/api/v1/query", ("query", new string('x', 501)));
        Assert.That(
            response.Json.GetProperty("error").GetString(), Does.EndWith("the query has 501 characters, more than the limit of 500 (setting Query:MaxLength)"));
    }

    private static void RemoveLaterMembers(JsonNode? node)
    {
        if (node is JsonArray array)
        {
            foreach (JsonNode? item in array)
            {
                RemoveLaterMembers(item);
            }
        }
        else if (node is JsonObject members)
        {
            foreach (string later in LaterMembers)
            {
                members.Remove(later);
            }

            foreach ((string _, JsonNode? member) in members)
            {
                RemoveLaterMembers(member);
            }
        }
    }
}
