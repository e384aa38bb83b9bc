using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>Query limit errors, query metrics, and the active query list.</summary>
public sealed class QuerySafetyTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(
            ("Query:MaxSamples", "1000"), ("Query:MaxBytes", "1MiB"), ("Query:MaxPointsPerSeries", "500"), ("Query:MaxTotalBytes", "1MiB"));
        string series = string.Concat(
            Enumerable.Range(0, 2000).Select(i => $"many,host=h{i},text={new string('x', 400)} value=1 {(i + 1) * 1_000_000_000L}\n"));
        await _server.WriteAsync("/write", string.Concat(Enumerable.Range(1, 2000).Select(i => $"long value={i} {i * 1_000_000_000L}\n")) + series);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("query?query=long[1h]&time=2000", 422, "execution", "limit of 1000 (setting Query:MaxSamples)")]
    [TestCase("query?query=count(label_join(many,%22a%22,%22-%22,%22text%22,%22host%22))&time=2000&lookback_delta=1d", 422, "execution", "(setting Query:Max")]
    [TestCase("query_range?query=vector(1)&start=0&end=1000&step=1", 400, "bad_data", "Query:MaxPointsPerSeries")]
    [TestCase("query?query=max_over_time(vector(1)[10y:1ms])&time=2000", 422, "execution", "setting Query:MaxSamples")]
    [TestCase("series?match[]=many", 422, "execution", "limit of 1048576 (setting Query:MaxBytes)")]
    [TestCase("label/text/values?match[]={__name__=~\".%2B\"}", 200, null, "success")]
    [TestCase("query?query=long&timeout=0&time=1", 503, "timeout", "setting Query:Timeout")]
    [TestCase("query?query={__name__=~\"(x%2Bx%2B)%2By\"}&time=1", 200, null, "success")]
    public async Task Get_LimitExceeded_ErrorNamesValueAndSetting(string path, int status, string? errorType, string text)
    {
        Response response = await _server.GetAsync("/api/v1/" + path);

        Assert.That(response.Status, Is.EqualTo(status), response.Text);
        Assert.That(response.Json.TryGetProperty("errorType", out JsonElement type) ? type.GetString() : null, Is.EqualTo(errorType));
        Assert.That(response.Text, Does.Contain(text));
    }

    [Test]
    public async Task Get_TenThousandNestedParentheses_ErrorNamesSetting()
    {
        Response response = await _server.PostFormAsync("/api/v1/query", ("query", new string('(', 10_000) + "1" + new string(')', 10_000)));

        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain("Query:MaxNesting"));
    }

    [Test]
    public async Task Metrics_AfterQueries_CountThemAndShowNoMemoryHeld()
    {
        await _server.GetAsync("/api/v1/query?query=long&time=1000");
        string metrics = (await _server.GetAsync("/metrics")).Text;

        Assert.That(metrics, Does.Match("query_memory_bytes\\{[^}]*\\} 0\n"));
        Assert.That(metrics, Does.Match("query_ended_total\\{[^}]*outcome=\"ok\"[^}]*\\} [1-9]"));
        Assert.That(metrics, Does.Match("query_running\\{[^}]*\\} 0\n").And.Match("query_wait_seconds_count"));
    }

    [Test]
    public async Task ActiveQueries_NoneRunning_ReturnsEmptyList()
    {
        Response response = await _server.GetAsync("/api/v1/status/active_queries");

        Assert.That(response.Status, Is.EqualTo(200));
        Assert.That(response.Data.GetArrayLength(), Is.Zero);
    }
}
