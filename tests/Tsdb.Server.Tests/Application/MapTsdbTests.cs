using System.IO.Compression;
using System.Net;
using System.Net.WebSockets;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Tsdb.Server.Tests.Application;

public sealed class MapTsdbTests
{
    private const string Remote = "Test-Peer: 203.0.113.7";
    private const string Operator = "Test-Role: ops";

    private TestApplication _app = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _app = await TestApplication.StartAsync(
            builder =>
            {
                builder.Configuration["Tsdb:Write:MaxLineProtocolBytes"] = "1MiB";
                builder.Services.AddResponseCompression().AddDataProtection().UseEphemeralDataProtectionProvider();
                builder.Services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie();
                builder.Services.AddAuthorizationBuilder()
                    .AddPolicy("ops", policy => policy.RequireRole("ops"))
                    .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAssertion(_ => true).Build());
            },
            app =>
            {
                app.Use(Impersonate).UsePathBase("/shop").UseResponseCompression().UseRouting().UseAuthorization();
                app.MapTsdb("/tsdb");
                app.MapTsdb("/open", options => options.AllowDashboardChanges = true).AllowAnonymous();
                app.MapGroup("/ops").RequireAuthorization("ops").MapTsdb("/tsdb", options => options.AllowWrites = options.AllowAdmin = true);
                app.MapFallback(() => "the application's page");
            },
            "Development");
        Assert.That(await _app.SendAsync("POST /ops/tsdb/write?db=home", "room,name=attic temperature=21.5", Operator), Is.EqualTo("204 "));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _app.DisposeAsync();

    // The requests of Grafana's Prometheus and InfluxDB data sources, and of the web UI.
    [TestCase("POST /tsdb/api/v1/query", "query=1%2B1&time=4", "[4,\"2\"]")]
    [TestCase("POST /tsdb/api/v1/query", "query=room_temperature", "\"21.5\"")]
    [TestCase("POST /tsdb/api/v1/query_range", "query=vector(7)&start=0&end=1000&step=1", "[1000,\"7\"]")]
    [TestCase("POST /tsdb/api/v1/series", "match[]=room_temperature", "attic")]
    [TestCase("POST /tsdb/api/v1/labels", "", "\"name\"")]
    [TestCase("POST /tsdb/api/v1/query_exemplars", "query=room_temperature", "success")]
    [TestCase("GET /tsdb/api/v1/label/__name__/values", null, "room_temperature")]
    [TestCase("GET /tsdb/api/v1/metadata", null, "success")]
    [TestCase("GET /tsdb/api/v1/status/buildinfo", null, "\"version\":\"3.")]
    [TestCase("GET /tsdb/api/v1/status/access", null, "\"allow\":\"read\"")]
    [TestCase("GET /tsdb/api/v1/status/tsdb", null, "room_temperature")]
    [TestCase("GET /tsdb/api/v1/status/storage", null, "logBytes")]
    [TestCase("GET /tsdb/api/v1/stream/poll?query=room_temperature&step=100ms", null, "21.5")]
    [TestCase("GET /tsdb/query?db=home&q=SELECT temperature FROM room", null, "21.5")]
    [TestCase("GET /tsdb/api/v3/query_sql?db=home&q=SELECT temperature FROM room", null, "21.5")]
    [TestCase("GET /shop/tsdb/", null, "<title>")]
    public async Task Read_FromLoopback_IsServed(string request, string? body, string expected) =>
        Assert.That(await _app.SendAsync(request, body), Does.StartWith("200").And.Contain(expected));

    [TestCase("GET /tsdb?query=up", "302 ./tsdb/?query=up")]
    [TestCase("GET /shop/tsdb", "302 ./tsdb/")]
    [TestCase("GET /shop/tsdb/graph?g0.expr=up", "302 ./?query=up")]
    [TestCase("GET /tsdb/graph/", "302 ../")]
    [TestCase("GET /tsdb/api/v1/rules", "404 {")]
    [TestCase("POST /tsdb/api/v1/push", "404 {")]
    [TestCase("PUT /tsdb/metrics/job/backup", "404 {")]
    [TestCase("POST /tsdb/metrics/job@base64/YQ/host/a", "404 {")]
    [TestCase("GET /tsdb/api/v1/query?query=(", "400 {\"status\":\"error\"")]
    [TestCase("GET /orders", "200 the application's page")]
    public async Task Request_OtherPaths_AreRedirectedOrRejected(string request, string expected) =>
        Assert.That(await _app.SendAsync(request), Does.StartWith(expected));

    [TestCase(Remote, "RequireAuthorization")]
    [TestCase("X-Forwarded-For: 203.0.113.7", "RequireAuthorization")]
    [TestCase("Host: shop.example", "add shop.example to Tsdb:Http:TrustedOrigins.")]
    [TestCase("Origin: https://news.example", "add https://news.example to Tsdb:Http:TrustedOrigins.")]
    public async Task Read_StrangerInDevelopment_NeedsAPolicyOtherThanTheFallback(string header, string remedy)
    {
        Assert.That(await _app.SendAsync("GET /tsdb/api/v1/labels", null, header), Does.StartWith("403").And.Contain(remedy));
        Assert.That(await _app.SendAsync("GET /tsdb/", null, header), Does.StartWith("403"));
        Assert.That(await _app.SendAsync("GET /tsdb/-/healthy", null, header), Does.StartWith("200"));
        Assert.That(await _app.SendAsync("GET /open/api/v1/labels", null, header), Does.StartWith("200"));
        Assert.That(await _app.SendAsync("GET /ops/tsdb/api/v1/labels", null, header), Does.StartWith("302").And.Contain("Login"));
        Assert.That(await _app.SendAsync("GET /ops/tsdb/api/v1/labels", null, header, Operator), Does.StartWith("200"));
    }

    [Test]
    public async Task Write_ToDatabasesThatShareTheirSeries_SeparatesOnRequestAndIsOtherwiseLogged()
    {
        await using TestApplication app = await TestApplication.StartAsync(
            builder => builder.Services.PostConfigure<Embedded.TimeSeriesDatabaseOptions>(o => o.Storage = o.Storage with { LabelsDatabasesWhenNew = false }),
            host => host.MapTsdb("/tsdb", options => options.AllowWrites = true).AllowAnonymous());

        Assert.That(await app.SendAsync("POST /tsdb/write?db=a&separate=true", "m v=7,s=\"own\" 1"), Is.EqualTo("204 "));
        Assert.That(await app.SendAsync("POST /tsdb/api/v2/write?bucket=a/autogen", "m v=8 2"), Is.EqualTo("204 "));
        Assert.That(await app.SendAsync("POST /tsdb/write?db=tsdb&separate=true", "m v=1"), Is.EqualTo("204 "));
        Assert.That(await app.SendAsync("POST /tsdb/write?db=b", "m v=1"), Is.EqualTo("204 "));
        Assert.That(app.Messages, Has.Exactly(1).Contain("tsdb and b share their series"));
        Assert.That(await app.SendAsync("GET /tsdb/query?db=a&q=SELECT sum(v) FROM m"), Does.Contain(",15]"));
        Assert.That(await app.SendAsync("GET /tsdb/api/v1/export?db=b&match[]=m_v"), Does.Contain("m_v").And.Not.Contain("\"db\""));

        string dump = await app.SendAsync("GET /tsdb/api/v1/export?format=lp");
        await ((ITsdb)app.Database).QueryInfluxQLAsync("DROP DATABASE a");
        Assert.That(await app.SendAsync("POST /tsdb/write", dump["200 ".Length..]), Is.EqualTo("204 "));
        Assert.That(await app.SendAsync("GET /tsdb/query?db=a&q=SELECT sum(v), last(s) FROM m"), Does.Contain(",15,\"own\"]"));
        Assert.That(await app.SendAsync("GET /tsdb/query?db=b&q=SELECT max(v) FROM m"), Does.Contain(",1]"));
    }

    [Test]
    public async Task RangeQuery_ConfiguredResolution_HasTheLimitOfTheServer()
    {
        await using TestApplication app = await TestApplication.StartAsync(
            builder => builder.Configuration["Tsdb:Query:MaxPointsPerSeries"] = "10", host => host.MapTsdb().AllowAnonymous());

        Assert.That(await app.SendAsync("GET /tsdb/api/v1/query_range?query=1&start=0&end=10&step=1"), Does.StartWith("200"));
        Assert.That(await app.SendAsync("GET /tsdb/api/v1/query_range?query=1&start=0&end=11&step=1"), Does.StartWith("400").And.Contain("of 10 points"));
    }

    [Test]
    public async Task Request_LocalOutsideDevelopment_NeedsAPolicy()
    {
        await using TestApplication app = await TestApplication.StartAsync(_ => { }, host => host.MapTsdb("/tsdb", options => options.AllowWrites = true));

        Assert.That(await app.SendAsync("GET /tsdb/api/v1/labels"), Does.StartWith("403").And.Contain("RequireAuthorization or AllowAnonymous"));
        Assert.That(await app.SendAsync("GET /tsdb/"), Does.StartWith("403"));
        Assert.That(await app.SendAsync("POST /tsdb/write", "m v=1"), Does.StartWith("503"), "a sender keeps its samples");
    }

    [TestCase("POST /tsdb/write", "a b=1")]
    [TestCase("POST /open/write", "a b=1")]
    [TestCase("POST /tsdb/v1/metrics", "")]
    public async Task Write_WithoutOptIn_GetsAStatusThatSendersRetry(string request, string body) =>
        Assert.That(await _app.SendAsync(request, body), Does.StartWith("503").And.Contain("AllowWrites"));

    [TestCase("POST /tsdb/api/v1/dashboards", "{}", "AllowDashboardChanges")]
    [TestCase("POST /tsdb/api/v1/admin/tsdb/delete_series", "match[]=room_temperature", "AllowAdmin")]
    [TestCase("POST /tsdb/query", "db=home&q=DROP MEASUREMENT room", "admin permission")]
    public async Task Change_WithoutOptIn_IsRejected(string request, string body, string expected) =>
        Assert.That(await _app.SendAsync(request, body), Does.StartWith("403").And.Contain(expected));

    [Test]
    public async Task Write_ForAnotherTenant_IsRejected() =>
        Assert.That(await _app.SendAsync("POST /ops/tsdb/write", "foreign level=1", Operator, "X-Scope-OrgID: other"), Does.StartWith("503"));

    [Test]
    public async Task Delete_WithOptIn_DeletesOnlyForTheSameOriginAndTenant()
    {
        const string Delete = "POST /ops/tsdb/api/v1/admin/tsdb/delete_series?match[]=old_level";
        await _app.SendAsync("POST /ops/tsdb/write", "old level=1", Operator);

        Assert.That(await _app.SendAsync(Delete, null, Operator, "Origin: https://other.example"), Does.StartWith("403").And.Contain("Cross-origin"));
        Assert.That(await _app.SendAsync(Delete, null, Operator, "X-Scope-OrgID: other"), Does.StartWith("404"));
        Assert.That(await _app.SendAsync("GET /tsdb/api/v1/query?query=old_level"), Does.Contain("old_level"));
        Assert.That(await _app.SendAsync(Delete, null, Operator, "Host: shop.example", "Origin: https://shop.example"), Is.EqualTo("204 "));
        Assert.That(await _app.SendAsync("GET /tsdb/api/v1/query?query=old_level"), Does.Not.Contain("old_level"));
    }

    [Test]
    public async Task Dashboard_SavedWithOptIn_IsServedUnderEveryPath()
    {
        Assert.That(await _app.SendAsync("PUT /open/api/v1/dashboards/sales", """{"formatVersion":1,"title":"Sales","panels":[]}"""), Does.StartWith("200"));
        Assert.That(await _app.SendAsync("GET /tsdb/api/v1/dashboards/sales"), Does.StartWith("200").And.Contain("Sales"));
    }

    [Test]
    public async Task Write_LargeBody_IsLimitedByTheConfiguration()
    {
        string lines = string.Concat(Enumerable.Range(0, 20_000).Select(i => $"large value={i} {1_700_000_000_000_000_000 + i}\n"));
        Assert.That(await _app.SendAsync("POST /ops/tsdb/write", lines, Operator), Is.EqualTo("204 "));
        Assert.That(await _app.SendAsync("POST /ops/tsdb/write", lines + lines, Operator), Does.StartWith("413").And.Contain("Write:MaxLineProtocolBytes"));
    }

    [Test]
    public async Task CreateContinuousQuery_WhichNothingWouldRun_IsRejected() => Assert.That(
        await _app.SendAsync("POST /ops/tsdb/query", "q=CREATE CONTINUOUS QUERY c ON home BEGIN SELECT max(a) INTO b FROM c GROUP BY time(1m) END", Operator),
        Does.StartWith("400").And.Contain("does not run continuous queries"));

    [Test]
    public async Task Query_BehindCompressionMiddleware_IsCompressedOnce()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/tsdb/api/v1/query_range?query=vector(7)&start=0&end=999&step=1");
        request.Headers.Add("Accept-Encoding", "gzip");
        using HttpResponseMessage response = await _app.Client.SendAsync(request);
        using var reader = new StreamReader(new GZipStream(await response.Content.ReadAsStreamAsync(), CompressionMode.Decompress));
        Assert.That(await reader.ReadToEndAsync(), Does.Contain("[999,\"7\"]"));
    }

    [Test]
    public async Task Stream_OverWebSocket_SendsResults()
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{_app.Client.BaseAddress!.Authority}/tsdb/api/v1/stream?query=room_temperature&step=100ms"), default);
        byte[] message = new byte[4096];
        WebSocketReceiveResult received = await socket.ReceiveAsync(message, default);
        Assert.That(System.Text.Encoding.UTF8.GetString(message, 0, received.Count), Does.Contain("21.5"));
    }

    [TestCase("Tsdb:Query:QueueLength", "many", "must be 0 to 100000")]
    [TestCase("Tsdb:Http:AllowedOrigin", "none", "no effect")]
    public async Task MapTsdb_BadSetting_NamesIt(string key, string value, string expected) => await Assert.ThatAsync(
        () => TestApplication.StartAsync(builder => builder.Configuration[key] = value, app => app.MapTsdb()),
        Throws.InvalidOperationException.With.Message.Contain(key).And.Message.Contain(expected));

    // Stands in for a remote peer and for the application's sign-in.
    private static Task Impersonate(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Headers["Test-Peer"] is [{ } peer])
        {
            context.Connection.RemoteIpAddress = IPAddress.Parse(peer);
        }

        if (context.Request.Headers["Test-Role"] is [{ } role])
        {
            context.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Role, role)], "Test"));
        }

        return next(context);
    }
}
