using System.Net;
using System.Net.WebSockets;
using Tsdb.Testing.Processes;
using static Tsdb.Server.Tests.Access.ClientRequests;

namespace Tsdb.Server.Tests.Access;

/// <summary>Who is served without a token: by default the programs of this machine, and with a setting everyone but the pages of other websites.</summary>
public sealed class AnonymousAccessTests
{
    private const string Grafana = "User-Agent: Grafana/12.1.0";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Otlp:Listen", $"127.0.0.1:{PeerProcess.FreePortPair()}"), ("Rules:Api", "true"));
        await SendAsync(_server, Write);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase(Proxy, "proxy header")]
    [TestCase(Website, "not a known host name")]
    public async Task EveryRoute_StrangerByDefault_IsRejectedUnlessItIsPublic(string header, string reason)
    {
        string[] requests = ToEveryRoute(_server);

        Assert.That(requests, Has.Length.GreaterThan(100));
        foreach (string request in requests)
        {
            Assert.That(await SendAsync(_server, request, header), Does.Contain(reason), request);
        }
    }

    [TestCase("Forwarded: for=192.0.2.7")]
    [TestCase("Via: 1.1 proxy")]
    [TestCase("X-Forwarded-For: 127.0.0.1")]
    [TestCase("x-forwarded-proto: https")]
    [TestCase("X-Forwarded-Host: tsdb")]
    [TestCase("X-Real-IP: 192.0.2.7")]
    [TestCase("CF-Connecting-IP: 192.0.2.7")]
    [TestCase("X-Envoy-External-Address: 192.0.2.7")]
    [TestCase("X-Original-For: 192.0.2.7")]
    [TestCase("Tailscale-Funnel-Request: ?1")]
    public async Task Read_ProxyHeaderByDefault_NamesTheHeaderAndTheSetting(string header) => Assert.That(
        await SendAsync(_server, Read, header), Does.StartWith("403").And.Contain(header.Split(':')[0]).IgnoreCase.And.Contain("--anonymous"));

    [TestCase("localhost:9201", 200)]
    [TestCase("LOCALHOST.", 200)]
    [TestCase("app.localhost", 200)]
    [TestCase("[::1]:9201", 200)]
    [TestCase("192.168.1.7:9201", 200)]
    [TestCase("tsdb:9201", 200)]
    [TestCase("host.docker.internal:9201", 200)]
    [TestCase("tsdb.default.svc.cluster.local", 200)]
    [TestCase("nas.lan", 200)]
    [TestCase("nas.fritz.box", 200)]
    [TestCase("nas.tail1234.ts.net", 200)]
    [TestCase("news.box", 403)]
    [TestCase("cats.net", 403)]
    [TestCase("news.example", 403)]
    [TestCase("news.example.", 403)]
    [TestCase("localhost.news.example", 403)]
    [TestCase("127.0.0.1.news.example", 403)]
    [TestCase("host.docker.internal.news.example", 403)]
    [TestCase("news.notlocal", 403)]
    public async Task Read_HostByDefault_IsServedUnlessAWebsiteCanOwnIt(string host, int status) =>
        Assert.That(await SendAsync(_server, Read, $"Host: {host}"), Does.StartWith($"{status}"));

    [TestCase("Http:TrustedOrigins", "tsdb.example")]
    [TestCase("Http:TrustedOrigins", "https://tsdb.example:8443")]
    [TestCase("Http:ExternalUrl", "https://tsdb.example/metrics")]
    public async Task Read_ConfiguredName_IsServedButNotThroughAProxy(string setting, string value)
    {
        await using RunningServer server = await RunningServer.StartAsync((setting, value));

        Assert.That(await SendAsync(server, Read, Browser, "Host: tsdb.example:9201"), Does.StartWith("200"));
        Assert.That(await SendAsync(server, Read, Browser, "Host: tsdb.example:9201", Proxy), Does.StartWith("403"));
    }

    [TestCase(Proxy)]
    [TestCase(Website)]
    public async Task Write_StrangerByDefault_GetsAStatusThatSendersRetry(string header)
    {
        Assert.That(await SendAsync(_server, "POST /api/v1/write", header), Does.StartWith("503"));
        Assert.That(await SendAsync(_server, "POST /write?db=stranger", header), Does.StartWith("503"));
        Assert.That(await SendAsync(_server, "GET /query?q=SHOW DATABASES"), Does.Contain("home").And.Not.Contain("stranger"));
    }

    [Test]
    public async Task HealthEndpoint_Stranger_IsServed([Values("/-/ready", "/-/healthy", "/health", "/ready", "/ping")] string path) =>
        Assert.That(await SendAsync(_server, $"GET {path}", Browser, Proxy, Website), Does.StartWith("20"));

    [TestCase(Proxy, "proxy header")]
    [TestCase(Website, "not a known host name")]
    public async Task OtherProtocols_StrangerByDefault_IsRejected(string header, string reason)
    {
        const string Export = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export";
        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.SetRequestHeader(header.Split(": ")[0], header.Split(": ")[1]);
        await socket.ConnectAsync(new Uri($"ws://{_server.Client.BaseAddress!.Authority}/api/v1/stream?query=1"), default)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(socket.HttpStatusCode, Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That(await SendAsync(_server, $"POST {_server.OtlpHttpAddress}/v1/metrics", header), Does.StartWith("503").And.Contain(reason));
        Assert.That(await CallAsync(_server.GrpcAddress + Export, header), Does.StartWith("14 ").And.Contain(reason), "UNAVAILABLE");
        Assert.That(await CallAsync("/arrow.flight.protocol.FlightService/DoGet", header), Does.StartWith("7 ").And.Contain(reason), "PERMISSION_DENIED");
    }

    [Test]
    public async Task EveryRoute_Http10WithoutConnectionHeader_MayOnlyWrite()
    {
        List<string> admitted = [];
        foreach (string request in ToEveryRoute(_server))
        {
            admitted.AddRange((await SendAsync(_server, request, Http10)).Contains("uses HTTP/1.0", StringComparison.Ordinal) ? [] : [request]);
        }

        Assert.That(admitted, Has.All.Match("^(POST|PUT) .*(/write|/import|/metrics|/buckets|MetricsService)").And.None.Match("preview|mapping"));
        Assert.That(await SendAsync(_server, "POST /write?db=icinga", Http10), Does.StartWith("204"));
        Assert.That(await SendAsync(_server, "POST /api/v2/write?bucket=icinga", Http10, "Authorization: Token unused"), Does.StartWith("204"));
        Assert.That(await SendAsync(_server, "GET /query?db=icinga&q=SELECT * FROM door"), Does.Contain("hall"));
    }

    [TestCase("Connection: close")]
    [TestCase("Connection: keep-alive")]
    [TestCase(Proxy)]
    [TestCase(Website)]
    [TestCase(Browser, "Accept-Language: en")]
    public async Task Write_Http10ThroughAProxy_IsRejected(params string[] headers) =>
        Assert.That(await SendAsync(_server, Write, [Http10, .. headers]), Does.StartWith("503"));

    // Grafana's data source proxy and its resource calls, such as for label values, pass on the browser's headers. They remove Origin, Referer, Connection and
    // X-Forwarded-Host, -Port and -Proto, replace User-Agent, and add X-Forwarded-For and X-Grafana-Referer. Source: pkg/util/proxyutil in grafana/grafana.
    [TestCase(Grafana, "X-Grafana-Org-Id: 1")]
    [TestCase(Grafana, "X-Forwarded-For: 192.168.1.20, 192.168.1.20", "Sec-Fetch-Site: same-origin", "Accept-Language: en")]
    [TestCase("User-Agent: our-dashboards", "X-Forwarded-For: 127.0.0.1", "X-Grafana-Referer: http://localhost:3000/explore")]
    [TestCase(Grafana, "X-Forwarded-For: 172.17.0.1", "Host: host.docker.internal:9201")]
    public async Task Read_GrafanaByDefault_IsServed(params string[] headers)
    {
        Assert.That(await SendAsync(_server, Read, headers), Does.StartWith("200").And.Contain("hall"));
        Assert.That(await SendAsync(_server, "GET /api/v1/label/room/values", headers), Does.StartWith("200").And.Contain("hall"));
    }

    [TestCase("Connection: close")]
    [TestCase("X-Forwarded-Proto: https")]
    [TestCase("X-Real-IP: 203.0.113.7")]
    [TestCase(Website)]
    public async Task Read_ProxyVisitorWithTheNameOfGrafana_IsRejected(string header) =>
        Assert.That(await SendAsync(_server, Read, Grafana, Proxy, header), Does.StartWith("403"));

    [Test]
    public async Task Change_RelayedByGrafana_IsRejectedExceptForRules()
    {
        Assert.That(await SendAsync(_server, "POST /query?q=DROP DATABASE home", Grafana, Proxy), Does.StartWith("403").And.Contain("may only read"));
        Assert.That(await SendAsync(_server, "POST /api/v1/admin/tsdb/delete_series?match[]=door_open", Grafana, Proxy), Does.StartWith("403"));
        Assert.That(await SendAsync(_server, Write, Grafana, Proxy), Does.StartWith("503"));
        Assert.That(await SendAsync(_server, "DELETE /config/v1/rules/team", Grafana, Proxy), Does.Not.StartWith("403"));
        Assert.That(await SendAsync(_server, Read), Does.Contain("hall"));
    }

    // The flags with which a container is open to its network.
    [TestCase("AllowAnonymous", "true")]
    [TestCase("Anonymous", "write")]
    public async Task Request_StatedAccess_ChecksOnlyTheHostOfBrowsers(string setting, string value)
    {
        await using RunningServer server = await RunningServer.StartAsync((setting, value));
        const string Name = "Host: tsdb.corp.example:9201";

        Assert.That(await SendAsync(server, Write, Name, Proxy, "User-Agent: Telegraf/1.33.0"), Does.StartWith("204"));
        Assert.That(await SendAsync(server, Write, Name, "User-Agent: Mozilla/5.0 (compatible; sensor)"), Does.StartWith("204"));
        Assert.That(await SendAsync(server, Read, Name, Proxy, Grafana, "Sec-Fetch-Site: same-origin"), Does.Contain("hall"));
        Assert.That(await SendAsync(server, Read, Name, "User-Agent: Mozilla/5.0 (Windows NT 10.0) PowerShell/7.5.0"), Does.Contain("hall"));
        Assert.That(await SendAsync(server, Read, "Host: tsdb:9201", Browser), Does.Contain("hall"));
        Assert.That(await SendAsync(server, Read, "Host: nas.local:9201", Browser, Proxy), Does.Contain("hall"));
        Assert.That(await SendAsync(server, "GET /-/ready", Website, Browser), Does.StartWith("200"));
        Assert.That(await SendAsync(server, Read, Website, Browser), Does.StartWith("403").And.Contain("--http-trusted-origins news.example"));
        Assert.That(await SendAsync(server, Read, Website, "Origin: http://news.example:9201"), Does.StartWith("403"));
        Assert.That(await SendAsync(server, Write, Website, Browser, "Origin: http://news.example:9201"), Does.StartWith("403"));
    }

    [Test]
    public async Task Read_WithAToken_IsServedUnderAnyNameAndThroughAProxy()
    {
        const string Secret = "0123456789abcdef0123456789abcdef";
        await using RunningServer server = await RunningServer.StartAsync(("Anonymous", "read"), ("StaticTokens", $"boss:read,admin:secret={Secret}"));

        Assert.That(await SendAsync(server, Read, Browser, Website, Proxy, $"Authorization: Bearer {Secret}"), Does.StartWith("200"));
    }

    // Makes a gRPC call with an empty message, and returns its status and message.
    private async Task<string> CallAsync(string url, string header)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
            Headers = { { header.Split(": ")[0], header.Split(": ")[1] } },
        };
        using HttpResponseMessage response = await _server.Client.SendAsync(request);
        Dictionary<string, string> fields = response.Headers.Concat(response.TrailingHeaders).ToDictionary(field => field.Key, field => field.Value.First());
        return $"{fields["grpc-status"]} {Uri.UnescapeDataString(fields["grpc-message"])}";
    }
}
