using Microsoft.AspNetCore.Routing;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.Server.Tests.Transport;

/// <summary>CSRF protection: pages of an allowed origin can read but not modify data. Same-origin pages and non-browser clients can do both.</summary>
public sealed class CsrfGuardTests
{
    private const string Evil = "http://evil.example";

    private static readonly string[] Mutations =
    [
        "POST /write", "POST /api/v2/write", "POST /api/v1/write", "POST /query?q=CREATE%20DATABASE%20x", "GET /query?q=CREATE%20DATABASE%20x",
        "POST /api/v1/admin/tsdb/delete_series", "PUT /api/v1/admin/tsdb/delete_series", "POST /api/v1/admin/tsdb/clean_tombstones",
        "POST /api/v1/admin/tsdb/compact", "POST /api/v1/admin/tsdb/snapshot",
    ];

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(
        ("Http:TrustedOrigins", "https://app.example"), ("Http:AllowedOrigin", "*"), ("Http:PathPrefix", "/tsdb"), ("AllowAnonymous", "true"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCaseSource(nameof(Mutations))]
    public async Task Mutation_CrossOrigin_Returns403NamingSetting(string request)
    {
        Response response = await SendAsync(request, ("Origin", Evil));

        Assert.That(response.Status, Is.EqualTo(403));
        Assert.That(response.Text, Does.Contain(Evil).And.Contain("Http:TrustedOrigins").And.Contain($"--http-trusted-origins {Evil}"));
    }

    [TestCaseSource(nameof(Mutations))]
    public async Task Mutation_SecFetchSiteCrossSite_Returns403(string request) =>
        Assert.That((await SendAsync(request, ("Sec-Fetch-Site", "cross-site"))).Status, Is.EqualTo(403));

    [TestCaseSource(nameof(Mutations))]
    public async Task Mutation_DnsRebinding_Returns403(string request)
    {
        Response response = await SendAsync(request, ("Host", "evil.example:9201"), ("Origin", "http://evil.example:9201"), ("Sec-Fetch-Site", "same-origin"));

        Assert.That(response.Status, Is.EqualTo(403));
        Assert.That(response.Text, Does.Contain("evil.example is not a known host name"));
    }

    [TestCase("http://127.0.0.1:1", "", "", 403, Description = "another port of this machine")]
    [TestCase("null", "", "", 403, Description = "a local file, or a redirect")]
    [TestCase("chrome-extension://abc", "", "", 403)]
    [TestCase("http://localhost:9201", "localhost:9201", "", 204)]
    [TestCase("http://10.1.2.3:9201", "10.1.2.3:9201", "", 204)]
    [TestCase("http://[::1]:9201", "[::1]:9201", "", 204)]
    [TestCase("http://tsdb:9201", "tsdb:9201", "", 204)]
    [TestCase("http://nas.local:9201", "nas.local:9201", "", 204)]
    [TestCase("http://nas.local:8080", "nas.local:9201", "", 403, Description = "another service of that machine")]
    [TestCase("https://10.1.2.3", "10.1.2.3", "", 204, Description = "TLS ends at a proxy")]
    [TestCase("https://10.1.2.3", "", "10.1.2.3", 204, Description = "a proxy that sets X-Forwarded-Host")]
    [TestCase("https://tsdb.example", "", "tsdb.example", 403, Description = "the same with an untrusted host name")]
    [TestCase("https://app.example", "", "", 204, Description = "trusted origin")]
    [TestCase("https://app.example:8443", "", "", 403, Description = "trusted host, different port")]
    public async Task Write_FromBrowser_DependsOnOrigin(string origin, string host, string forwardedHost, int status)
    {
        Response response = await SendAsync("POST /write", ("Origin", origin), ("Host", host), ("X-Forwarded-Host", forwardedHost));

        Assert.That(response.Status, Is.EqualTo(status), response.Text);
    }

    [Test]
    public async Task Write_OriginIsMachineName_IsAccepted()
    {
        string host = $"{Environment.MachineName}:9201".ToLowerInvariant();

        Assert.That((await SendAsync("POST /write", ("Origin", $"http://{host}"), ("Host", host))).Status, Is.EqualTo(204));
    }

    [TestCase("Anonymous", "none")]
    [TestCase("Anonymous", "write")]
    [TestCase("AllowAnonymous", "true")]
    public async Task Write_OwnPageUnderAnyName_NeedsAValidBearerToken(string setting, string value)
    {
        const string Secret = "0123456789abcdef0123456789abcdef";
        await using RunningServer server = await RunningServer.StartAsync((setting, value), ("StaticTokens", $"boss:read,write,admin:secret={Secret}"));
        string basic = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"boss:{Secret}"));

        Assert.That(await StatusAsync("POST /write", $"Bearer {Secret}"), Is.EqualTo(204));
        Assert.That(await StatusAsync("POST /query?q=CREATE%20DATABASE%20x", $"Bearer {Secret}"), Is.EqualTo(200));
        Assert.That(await StatusAsync("POST /write", "Bearer wrong"), Is.AnyOf(401, 403));
        Assert.That(await StatusAsync("POST /write", $"Basic {basic}"), Is.EqualTo(403), "a browser adds a remembered password by itself");
        Assert.That(await StatusAsync("POST /write", $"Bearer {Secret}", Evil), Is.EqualTo(403), "a proxy may have added the token");

        async Task<int> StatusAsync(string request, string authorization, string origin = "http://tsdb.example:9201") =>
            (await SendAsync(server, request, ("Host", "tsdb.example:9201"), ("Origin", origin), ("Authorization", authorization))).Status;
    }

    [TestCase("tsdb.example", "https://tsdb.example", "", ExpectedResult = 204, Description = "a proxy without forwarding headers")]
    [TestCase("tsdb.example", "http://tsdb.example:9201", "tsdb.example:9201", ExpectedResult = 204)]
    [TestCase("tsdb.example", "http://tsdb.example:8000", "tsdb.example:9201", ExpectedResult = 403)]
    [TestCase("HTTPS://Tsdb.Example:443/", "https://tsdb.example", "", ExpectedResult = 204)]
    public async Task<int> Write_TrustedOrigin_IsAccepted(string setting, string origin, string host)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:TrustedOrigins", setting));
        return (await SendAsync(server, "POST /write", ("Origin", origin), ("Host", host))).Status;
    }

    [TestCase("GET /api/v1/query?query=1")]
    [TestCase("POST /api/v1/query?query=1")]
    [TestCase("GET /query?q=SHOW%20DATABASES")]
    [TestCase("POST /query?q=SHOW%20RETENTION%20POLICIES%20ON%20x;SHOW%20DATABASES")]
    [TestCase("GET /")]
    public async Task Read_CrossOrigin_IsAllowed(string request) =>
        Assert.That((await SendAsync(request, ("Origin", Evil), ("Sec-Fetch-Site", "cross-site"))).Status, Is.EqualTo(200));

    [Test]
    public async Task Response_ToTrustedOrigin_HasCorsHeader()
    {
        Response response = await SendAsync("POST /write", ("Origin", "https://app.example"));

        Assert.That(response.Header("Access-Control-Allow-Origin"), Is.EqualTo("https://app.example"));
    }

    [TestCase("GET /query?q=SHOW%20DATABASES")]
    [TestCase("POST /query?q=SHOW%20RETENTION%20POLICIES")]
    [TestCase("GET /api/v1/query?query=1")]
    public async Task Response_ToCrossOriginRead_HasCorsHeader(string request) =>
        Assert.That((await SendAsync(request, ("Origin", Evil))).Header("Access-Control-Allow-Origin"), Is.EqualTo("*"));

    [TestCase("GET /api/v1/nothing", 404)]
    [TestCase("PUT /api/v1/query", 405)]
    [TestCase("GET /api/v1/query?query=(", 400)]
    [TestCase("GET /api/v1/query?query=1&timeout=0", 503)]
    [TestCase("POST /api/v1/admin/tsdb/compact", 403)]
    public async Task Error_ToCrossOriginRequest_HasCorsHeader(string request, int status)
    {
        Response response = await SendAsync(request, ("Origin", Evil));

        Assert.That((response.Status, response.Header("Access-Control-Allow-Origin")), Is.EqualTo((status, "*")), response.Text);
    }

    [Test]
    public void Endpoints_AcceptingBody_AreMutatingOrListedAsReadOnly()
    {
        string[] readOnly = [.. _server.Endpoints
            .Where(endpoint => endpoint.Metadata.GetMetadata<MutatingEndpoint>() is null)
            .Where(endpoint => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Any(method => method is not ("GET" or "HEAD")) ?? false)
            .Select(endpoint => endpoint.RoutePattern.RawText!)
            .Order(StringComparer.Ordinal)];

        // /query does its own check for statements that create something.
        Assert.That(readOnly, Is.EqualTo(new[]
        {
            "/api/v1/alertmanagers", "/api/v1/alerts", "/api/v1/chart", "/api/v1/chart/options", "/api/v1/chart/text",
            "/api/v1/explain", "/api/v1/export", "/api/v1/export/csv", "/api/v1/export/native",
            "/api/v1/format_query", "/api/v1/import/table/check", "/api/v1/import/table/preview",
            "/api/v1/labels", "/api/v1/metadata", "/api/v1/notifications", "/api/v1/parse_query",
            "/api/v1/query", "/api/v1/query_exemplars", "/api/v1/query_range",
            "/api/v1/read", "/api/v1/rules", "/api/v1/scrape_pools", "/api/v1/series", "/api/v1/stream", "/api/v1/stream/poll",
            "/api/v1/targets", "/api/v1/targets/metadata", "/api/v1/targets/relabel_steps", "/api/v2/query",
            "/api/v3/query_influxql", "/api/v3/query_sql", "/arrow.flight.protocol.FlightService/{method}", "/federate", "/query",
        }));
    }

    private Task<Response> SendAsync(string request, params (string Name, string Value)[] headers) => SendAsync(_server, request, headers);

    private static async Task<Response> SendAsync(RunningServer server, string request, params (string Name, string Value)[] headers)
    {
        string[] parts = request.Split(' ');
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        foreach ((string name, string value) in headers.Where(header => header.Value.Length > 0))
        {
            message.Headers.TryAddWithoutValidation(name, value);
        }

        return await Response.OfAsync(await server.Client.SendAsync(message));
    }
}
