using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Operations;

public sealed class OperationsTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/-/healthy", "text/plain")]
    [TestCase("/-/ready", "text/plain")]
    [TestCase("/", "text/html")]
    [TestCase("/style.css", "text/css")]
    [TestCase("/app.js", "text/javascript")]
    [TestCase("/openapi/v1.json", "application/json")]
    [TestCase("/docs", "text/html")]
    [TestCase("/metrics", "text/plain")]
    public async Task Get_Page_ReturnsItsContentType(string path, string contentType)
    {
        Response response = await _server.GetAsync(path);
        Assert.That(response.Status, Is.EqualTo(200));
        Assert.That(response.ContentHeaders.ContentType?.MediaType, Is.EqualTo(contentType));
        Assert.That(response.Header("Server"), Is.Null);
    }

    [TestCase("/api/v1/rules/test/test")]
    [TestCase("/nothing")]
    public async Task Get_UnknownPath_Returns404(string path)
    {
        Response response = await _server.GetAsync(path);
        Assert.That(response.Status, Is.EqualTo(404));
        Assert.That(response.Text, Does.Contain("page not found"));
    }

    [Test]
    public async Task Get_WriteEndpoint_Returns405NamingAllowedMethod()
    {
        Response response = await _server.GetAsync("/write");
        Assert.That(response.Status, Is.EqualTo(405));
        Assert.That(response.Text, Does.Contain("Method GET is not allowed for /write; use POST."));
    }

    [Test]
    public async Task Compact_Post_Returns204WhenDone()
    {
        await _server.WriteAsync("/write", "compacted value=1 1000000000");
        Assert.That((await _server.PostFormAsync("/api/v1/admin/tsdb/compact")).Status, Is.EqualTo(204));
        Assert.That((await _server.GetAsync("/api/v1/query?query=compacted&time=1")).Result, Does.Contain("\"1\""));
    }

    [TestCase("POST", "")]
    [TestCase("PUT", "?skip_head=true")]
    public async Task Snapshot_Created_ReturnsItsName(string method, string parameters)
    {
        await _server.WriteAsync("/write", "kept value=1 1000000000");
        using var request = new HttpRequestMessage(new HttpMethod(method), "/api/v1/admin/tsdb/snapshot" + parameters);
        Response response = await Response.OfAsync(await _server.Client.SendAsync(request));
        Assert.That(response.Status, Is.EqualTo(200));
        Assert.That(response.Text, Does.Match("^{\"status\":\"success\",\"data\":{\"name\":\"[0-9]{8}T[0-9]{6}Z-[0-9a-f]{16}\"}}$"));
        string name = response.Json.GetProperty("data").GetProperty("name").GetString()!;
        Assert.That(File.Exists(Path.Combine(_server.DataDirectory, "snapshots", name, "MANIFEST")));
    }

    [Test]
    public async Task Snapshot_InvalidParameter_Returns400()
    {
        Response response = await _server.PostFormAsync("/api/v1/admin/tsdb/snapshot", ("skip_head", "perhaps"));
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain("skip_head").And.Contain("expected true or false"));
    }

    [Test]
    public async Task Options_QueryApi_AllowsNoOriginByDefault()
    {
        using var request = new HttpRequestMessage(HttpMethod.Options, "/api/v1/query");
        request.Headers.Add("Origin", "https://grafana.example");
        Response response = await Response.OfAsync(await _server.Client.SendAsync(request));
        Assert.That(response.Status, Is.EqualTo(204));
        Assert.That(response.Header("Access-Control-Allow-Origin"), Is.Null);
    }

    [Test]
    public async Task Metrics_AfterAWrite_CountItsSamples()
    {
        await _server.WriteAsync("/write", "counted value=1 1000000000");
        Assert.That((await _server.GetAsync("/metrics")).Text, Does.Contain("ingest_samples_written").And.Contain("storage_head_series"));
    }

    [Test]
    public async Task OpenApi_Document_ListsEveryEndpointWithItsParameters()
    {
        JsonElement paths = (await _server.GetAsync("/openapi/v1.json")).Json.GetProperty("paths");
        string[] expected =
        [
            "/write", "/api/v2/write", "/api/v1/write", "/query", "/ping", "/health", "/api/v1/query", "/api/v1/query_range", "/api/v1/explain",
            "/api/v1/chart", "/api/v1/chart/text", "/api/v1/chart/options",
            "/v1/metrics", "/api/v1/otlp/v1/metrics", "/opentelemetry/v1/metrics", "/api/v1/series", "/api/v1/labels",
            "/api/v1/label/{name}/values", "/api/v1/status/buildinfo", "/api/v1/status/tsdb",
            "/api/v1/status/unread_metrics", "/api/v1/status/reads", "/api/v1/status/config", "/api/v1/status/flags",
            "/api/v1/status/storage", "/api/v1/status/settings", "/api/v1/status/tier", "/api/v1/admin/tier/sync", "/api/v1/admin/tier/forget",
            "/api/v1/admin/tier/recover", "/api/v3/query_influxql", "/api/v3/query_sql",
            "/api/v1/dashboards", "/api/v1/dashboards/{id}",
            "/api/v1/status/retention", "/api/v1/admin/retention/apply",
            "/api/v1/status/runtimeinfo", "/api/v1/status/active_queries", "/api/v1/admin/tsdb/compact", "/api/v1/admin/tsdb/snapshot",
            "/api/v1/admin/tsdb/delete_series", "/api/v1/admin/tsdb/clean_tombstones",
            "/api/v1/status/cluster", "/api/v1/admin/cluster/token", "/api/v1/admin/cluster/promote",
            "/api/v1/admin/cluster/drain", "/api/v1/admin/cluster/remove", "/api/v1/admin/cluster/leave", "/api/v1/admin/cluster/verify",
            "/api/v1/admin/cluster/recover", "/api/v1/admin/cluster/rebalance", "/api/v1/admin/cluster/move", "/api/v1/admin/cluster/cancel",
            "/api/v1/admin/cluster/decommission", "/api/v1/admin/cluster/snapshot",
            "/api/v1/admin/cluster/set", "/api/v1/admin/tokens", "/-/healthy", "/-/ready",
            "/api/v1/admin/tenants", "/api/v1/admin/tenants/defaults", "/api/v1/status/tenant", "/api/v1/status/access", "/api/v1/admin/queries",
            "/api/v1/metadata", "/api/v1/query_exemplars", "/api/v1/rules", "/api/v1/alerts", "/api/v1/alertmanagers", "/api/v1/targets",
            "/api/v2/alerts", "/api/v2/alerts/groups", "/api/v2/status", "/api/v2/silences", "/api/v2/silence/{silenceID}",
            "/api/v1/webhooks", "/api/v1/webhooks/test", "/api/v1/status/mqtt", "/api/v1/admin/mqtt/renew_filters", "/api/v1/admin/forwarding/resend",
            "/api/v1/targets/metadata", "/api/v1/targets/relabel_steps", "/-/reload", "/api/v1/status/ha", "/api/v1/status/forwarding",
            "/api/v1/scrape_pools", "/api/v1/notifications", "/api/v1/read", "/federate", "/api/v1/format_query", "/api/v1/parse_query",
            "/api/v2/orgs", "/api/v2/orgs/{orgID}", "/api/v1/stream", "/api/v1/stream/poll", "/metrics",
            "/api/v3/write_lp", "/api/v2/delete", "/api/v2/buckets", "/ready", "/api/v1/import", "/api/v1/import/prometheus", "/api/v1/import/csv",
            "/api/v1/import/table", "/api/v1/import/table/preview", "/api/v1/import/table/mapping", "/api/v1/import/table/delete",
            "/api/v1/import/table/check", "/api/v1/tables/duplicates",
            "/api/v1/export", "/api/v1/export/csv", "/metrics/job/{job}/{labels}", "/metrics/job@base64/{job}/{labels}",
        ];
        Assert.That(paths.EnumerateObject().Select(path => path.Name), Is.EquivalentTo(expected));
        JsonElement parameters = paths.GetProperty("/api/v1/query_range").GetProperty("get").GetProperty("parameters");
        Assert.That(parameters.EnumerateArray().Select(parameter => parameter.GetProperty("name").GetString()), Is.SupersetOf(
            new[] { "query", "start", "end", "step" }));
        JsonElement form = paths.GetProperty("/api/v1/query_range").GetProperty("post").GetProperty("requestBody").GetProperty("content");
        Assert.That(form.TryGetProperty("application/x-www-form-urlencoded", out _), Is.True);
    }

    [TestCase("/write", "204 400 413 503")]
    [TestCase("/api/v2/write", "204 400 413 503")]
    [TestCase("/api/v1/write", "204 400 413 415 503")]
    [TestCase("/v1/metrics", "200 400 413 503")]
    [TestCase("/api/v1/admin/tsdb/compact", "204")]
    [TestCase("/api/v1/query", "200")]
    public async Task OpenApi_Post_ListsItsStatusCodes(string path, string expected)
    {
        JsonElement paths = (await _server.GetAsync("/openapi/v1.json")).Json.GetProperty("paths");
        JsonElement responses = paths.GetProperty(path).GetProperty("post").GetProperty("responses");
        Assert.That(string.Join(' ', responses.EnumerateObject().Select(response => response.Name)), Is.EqualTo(expected + " default"));
    }

    [TestCase("/tsdb/api/v1/query?query=1")]
    [TestCase("/tsdb/-/ready")]
    [TestCase("/tsdb/")]
    [TestCase("/tsdb/docs")]
    [TestCase("/tsdb/openapi/v1.json")]
    [TestCase("/tsdb/metrics")]
    [TestCase("/-/ready")]
    public async Task Get_WithPathPrefix_Returns200(string path)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:PathPrefix", "/tsdb/"));
        Assert.That((await server.GetAsync(path)).Status, Is.EqualTo(200));
    }

    [Test]
    public async Task AnyEndpoint_UnopenedDatabase_Returns503WithRetryAfter()
    {
        await using RunningServer server = await RunningServer.StartUnopenedAsync();
        using (Assert.EnterMultipleScope())
        {
            Assert.That((await server.GetAsync("/-/healthy")).Status, Is.EqualTo(200));
            Assert.That((await server.GetAsync("/ping")).Status, Is.EqualTo(204));
            Assert.That((await server.GetAsync("/health")).Status, Is.EqualTo(503));
            AssertUnavailable(await server.GetAsync("/-/ready"));
            AssertUnavailable(await server.GetAsync("/api/v1/query?query=1"));
            AssertUnavailable(await server.WriteAsync("/write", "m value=1"));
            Assert.That((await server.WriteAsync("/api/v2/write", "m value=1")).Status, Is.EqualTo(503));
        }
    }

    [TestCase("/-/ready")]
    [TestCase("/ready")]
    public async Task Ready_UnopenedDatabase_WaitsBeforeFailing(string path)
    {
        await using RunningServer server = await RunningServer.StartUnopenedAsync();
        await server.GetAsync(path); // the first request is slow anyway
        long started = TimeProvider.System.GetTimestamp();

        Assert.That((await server.GetAsync(path)).Status, Is.EqualTo(503));
        Assert.That(TimeProvider.System.GetElapsedTime(started), Is.GreaterThan(TimeSpan.FromMilliseconds(400)));
    }

    private static void AssertUnavailable(Response response)
    {
        Assert.That(response.Status, Is.EqualTo(503));
        Assert.That(response.Header("Retry-After"), Is.EqualTo("1"));
    }
}
