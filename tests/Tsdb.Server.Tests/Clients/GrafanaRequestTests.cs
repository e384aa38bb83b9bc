using System.Text.Json;

namespace Tsdb.Server.Tests.Clients;

/// <summary>Replays the requests of Grafana's Prometheus data source against an empty server and against one with data.</summary>
[TestFixture(false)]
[TestFixture(true)]
public sealed class GrafanaRequestTests(bool hasData)
{
    private const string Start = "1700000000";
    private const string End = "1700000600";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        if (hasData)
        {
            await _server.WriteAsync("/write", string.Concat(Enumerable.Range(0, 41).Select(i =>
                $"up,job=api,instance=a,service.name=x value=1 {1_700_000_000 + (i * 15)}000000000\n" +
                $"requests_total,job=api value={i * 30} {1_700_000_000 + (i * 15)}000000000\n")));
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task HealthCheck_OnePlusOneNearEpoch_ReturnsTwo()
    {
        Response response = await _server.PostFormAsync("/api/v1/query", ("query", "1+1"), ("time", "4"), ("timeout", "60s"));
        Assert.That(response.Text, Is.EqualTo("""{"status":"success","data":{"resultType":"scalar","result":[4,"2"]}}"""));
    }

    [Test]
    public async Task BuildInfo_Get_HasAVersionAndNoFeatures()
    {
        JsonElement data = Succeeded(await _server.GetAsync("/api/v1/status/buildinfo"));
        Assert.That(data.GetProperty("version").GetString(), Is.EqualTo("3.5.0"));
        Assert.That(data.TryGetProperty("features", out _), Is.False);
    }

    [Test]
    public async Task Rules_Get_ReturnsNoGroups() =>
        Assert.That(Succeeded(await _server.GetAsync("/api/v1/rules")).GetRawText(), Is.EqualTo("""{"groups":[]}"""));

    [Test]
    public async Task Alerts_Get_ReturnsNoAlerts() =>
        Assert.That(Succeeded(await _server.GetAsync("/api/v1/alerts")).GetRawText(), Is.EqualTo("""{"alerts":[]}"""));

    [Test]
    public async Task RulerProbe_Get_Returns404()
    {
        Response response = await _server.GetAsync("/api/v1/rules/test/test");
        Assert.That((response.Status, response.Text.Trim()), Is.EqualTo((404, "404 page not found")));
    }

    [TestCase("GET")]
    [TestCase("POST")]
    public async Task ExemplarProbe_MillisecondsForSeconds_Succeeds(string method)
    {
        Response response = method == "GET"
            ? await _server.GetAsync("/api/v1/query_exemplars?query=test&start=1700000000000&end=1700000600000")
            : await _server.PostFormAsync("/api/v1/query_exemplars", ("query", "test"), ("start", "1700000000000"), ("end", "1700000600000"));
        Assert.That(Succeeded(response).GetRawText(), Is.EqualTo("[]"));
    }

    [Test]
    public async Task EditorStart_MetricNames_AreListed()
    {
        JsonElement data = Succeeded(await _server.GetAsync($"/api/v1/label/__name__/values?start={Start}&end={End}&limit=40000"));
        Assert.That(data.GetRawText(), Is.EqualTo(hasData ? """["requests_total","up"]""" : "[]"));
    }

    [TestCase("/api/v1/metadata")]
    [TestCase("/api/v1/metadata?limit=40000")]
    public async Task EditorStart_Metadata_IsAMap(string path) =>
        Assert.That(Succeeded(await _server.GetAsync(path)).GetRawText(), Is.EqualTo("{}"));

    [TestCase("40000")]
    [TestCase("0")]
    public async Task EditorStart_LabelNames_AreListed(string limit)
    {
        JsonElement data = Succeeded(await _server.PostFormAsync("/api/v1/labels", ("start", Start), ("end", End), ("limit", limit), ("match[]", "up")));
        Assert.That(data.GetRawText(), Is.EqualTo(hasData ? """["__name__","instance","job","service.name"]""" : "[]"));
    }

    [Test]
    public async Task LabelBrowser_LabelValuesWithSelector_AreListed()
    {
        JsonElement data = Succeeded(await _server.GetAsync($"/api/v1/label/job/values?match[]=up%7Bjob%3D~%22.%2B%22%7D&start={Start}&end={End}&limit=40000"));
        Assert.That(data.GetRawText(), Is.EqualTo(hasData ? """["api"]""" : "[]"));
    }

    [Test]
    public async Task LabelBrowser_EscapedUtf8Label_IsUnescaped()
    {
        JsonElement data = Succeeded(await _server.GetAsync($"/api/v1/label/U__service_2e_name/values?start={Start}&end={End}"));
        Assert.That(data.GetRawText(), Is.EqualTo(hasData ? """["x"]""" : "[]"));
    }

    [TestCase("GET")]
    [TestCase("POST")]
    public async Task SeriesEndpoint_EveryMetric_IsListed(string method)
    {
        const string selector = "{__name__!=\"\"}";
        Response response = method == "GET"
            ? await _server.GetAsync($"/api/v1/series?match[]={Uri.EscapeDataString(selector)}&start={Start}&end={End}&limit=40000")
            : await _server.PostFormAsync("/api/v1/series", ("match[]", selector), ("start", Start), ("end", End), ("limit", "40000"));
        Assert.That(Succeeded(response).GetRawText(), Is.EqualTo(hasData
            ? """[{"__name__":"requests_total","job":"api"},{"__name__":"up","instance":"a","job":"api","service.name":"x"}]"""
            : "[]"));
    }

    [Test]
    public async Task Panel_RangeQuery_ReturnsMatrix()
    {
        Response response = await _server.PostFormAsync(
            "/api/v1/query_range", ("query", "sum by (job) (requests_total)"), ("start", $"{Start}.000"), ("end", "1700000120.000"), ("step", "60.000"));
        Assert.That(Succeeded(response).GetRawText(), Is.EqualTo(hasData
            ? """{"resultType":"matrix","result":[{"metric":{"job":"api"},"values":[[1700000000,"0"],[1700000060,"120"],[1700000120,"240"]]}]}"""
            : """{"resultType":"matrix","result":[]}"""));
    }

    [Test]
    public async Task Explore_InstantQuery_ReturnsVector()
    {
        Response response = await _server.PostFormAsync("/api/v1/query", ("query", "sum(up)"), ("time", "1700000300.250"));
        Assert.That(Succeeded(response).GetRawText(), Is.EqualTo(hasData
            ? """{"resultType":"vector","result":[{"metric":{},"value":[1700000300.250,"1"]}]}"""
            : """{"resultType":"vector","result":[]}"""));
    }

    [TestCase("/graph?g0.expr=up%7Bjob%3D%22api%22%7D&g0.range_input=1h&g0.tab=0", "./?query=up%7Bjob%3D%22api%22%7D")]
    [TestCase("/graph", "./")]
    [TestCase("/query?g0.expr=up&g0.tab=graph&g0.range_input=1h&g1.expr=down", "./?query=up&query=down")]
    public async Task ViewInPrometheus_Get_RedirectsToWebUi(string path, string location)
    {
        using var handler = new HttpClientHandler { AllowAutoRedirect = false };
        using var client = new HttpClient(handler) { BaseAddress = _server.Client.BaseAddress };
        using HttpResponseMessage response = await client.GetAsync(path);
        Assert.That(((int)response.StatusCode, response.Headers.Location?.OriginalString), Is.EqualTo((302, location)));
    }

    private static JsonElement Succeeded(Response response)
    {
        Assert.That((response.Status, response.Json.GetProperty("status").GetString()), Is.EqualTo((200, "success")), response.Text);
        return response.Data;
    }
}
