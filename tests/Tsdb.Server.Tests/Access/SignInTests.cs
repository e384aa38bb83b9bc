using System.Buffers.Text;
using System.IO.Compression;
using System.Net;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Access;

/// <summary>OIDC sign-in, with a client that keeps cookies and follows redirects like a browser.</summary>
public sealed class SignInTests
{
    private const string AccessPath = "/api/v1/status/access";

    private IdentityProvider _provider = null!;
    private HttpClient _browser = null!;

    [SetUp]
    public async Task StartAsync() => (_provider, _browser) = (await IdentityProvider.StartAsync(), new HttpClient());

    [TearDown]
    public async Task StopAsync()
    {
        _browser.Dispose();
        await _provider.DisposeAsync();
    }

    [Test]
    public async Task SignIn_ReturnsToPageAndSurvivesRestartUntilSignOut()
    {
        using var directory = new TemporaryDirectory();
        await using (RunningServer first = await StartServerAsync("right", ("DataDirectory", directory["data"])))
        {
            Assert.That((await SendAsync(first, AccessPath)).Status, Is.EqualTo(401), "API clients are not redirected");
            using HttpResponseMessage page = await OpenAsync(first, "/?query=up");
            Assert.That((page.StatusCode, page.RequestMessage!.RequestUri!.PathAndQuery), Is.EqualTo((HttpStatusCode.OK, "/?query=up")));
        }

        await using RunningServer server = await StartServerAsync("right", ("DataDirectory", directory["data"]));
        await using RunningServer otherServer = await StartServerAsync("right");

        Assert.That((await SendAsync(server, AccessPath)).Text, Does.Contain("\"name\":\"ada\",\"allow\":\"read,write\"").And.Contain("\"signedIn\":true"));
        Assert.That((await SendAsync(otherServer, AccessPath)).Status, Is.EqualTo(401));
        Assert.That((await SendAsync(server, "/logout", body: "")).Status, Is.EqualTo(204));
        Assert.That((await SendAsync(server, AccessPath)).Status, Is.EqualTo(401));
        Assert.That(
            () => SettingTests.Read(("DataDirectory", directory["data"]), ("Listen", "http://0.0.0.0:1")),
            Throws.TypeOf<SettingException>(),
            "without the provider, a data directory with a session key and no token would require no authentication");
    }

    [Test]
    public async Task SignIn_RolesAndTenantsOnlyInUserInfo_AreApplied()
    {
        _provider.UserInfo = """{"sub":"1","roles":["other","tsdb-admin"],"tenants":["shop"]}""";
        await using RunningServer server = await StartServerAsync("right");
        string admin = _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1), "tsdb-admin");
        Assert.That((await SendAsync(server, $"/api/v1/admin/tenants?name=shop&p={admin}", body: "")).Status, Is.LessThan(300));

        using HttpResponseMessage page = await OpenAsync(server, "/login");

        Assert.That(
            (await SendAsync(server, AccessPath)).Text, Does.Contain("\"allow\":\"read,write,admin,rules\",\"tenant\":\"shop\",\"tenants\":[\"shop\"]"));
    }

    [Test]
    public async Task SignIn_NestedClaimsInUserInfo_AreApplied()
    {
        _provider.UserInfo = """{"sub":"1","realm_access":{"roles":["tsdb-admin"]}}""";
        await using RunningServer server = await StartServerAsync("right", ("Oidc:RightsClaim", "realm_access.roles"));

        using HttpResponseMessage page = await OpenAsync(server, "/login");

        Assert.That((await SendAsync(server, AccessPath)).Text, Does.Contain("\"allow\":\"read,admin,rules\""));
    }

    [Test]
    public async Task SignIn_LongLinkAndManyGroups_KeepsResponseHeadersWithinNginxDefaultBuffer()
    {
        const int proxyBufferBytes = 4096;
        var random = new Random(1);
        _provider.Claims["tenants"] = Enumerable.Range(0, 200).Select(_ => random.GetHexString(36)).ToArray();
        await using RunningServer server = await StartServerAsync("right");
        string link = "/?query=" + random.GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.~!*()=&,", 2000);
        using var browser = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { DefaultRequestHeaders = { { "Accept", "text/html" } } };
        var address = new Uri(server.Client.BaseAddress!, link);

        for (HttpStatusCode status = HttpStatusCode.Found; status != HttpStatusCode.OK;)
        {
            using HttpResponseMessage response = await browser.GetAsync(address);
            status = response.StatusCode;
            Assert.That(status, Is.AnyOf(HttpStatusCode.Found, HttpStatusCode.OK));
            Assert.That(response.Headers.NonValidated.Sum(header => header.Value.Sum(value => header.Key.Length + value.Length + 4)),
                Is.LessThan(proxyBufferBytes - 300), "leaves a margin for a longer provider URL");
            address = response.Headers.Location is { } next ? new Uri(address, next) : address;
        }

        Assert.That(address.PathAndQuery, Is.EqualTo(link));
    }

    [TestCase("//example.org/", "/example.org/")]
    [TestCase("/\\example.org/", "/example.org/")]
    [TestCase("/\t/example.org/", "/")]
    public async Task Return_CookieNamesAnotherHost_StaysOnThisServer(string link, string location)
    {
        await using RunningServer server = await StartServerAsync("right");
        byte[] packed = new byte[100];
        BrotliEncoder.TryCompress(System.Text.Encoding.ASCII.GetBytes(link), packed, out int length);
        using var browser = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
        browser.DefaultRequestHeaders.Add("Cookie", $"tsdb_return={Base64Url.EncodeToString(packed.AsSpan(0, length))}");

        using HttpResponseMessage response = await browser.GetAsync(new Uri(server.Client.BaseAddress!, "/login/return/1"));

        Assert.That(response.Headers.Location!.OriginalString, Is.EqualTo(location));
    }

    [Test]
    public async Task SignIn_OnOneNode_IsValidOnOtherNodes()
    {
        using var directory = new TemporaryDirectory();
        string[] signIn = ["--oidc-authority", _provider.Address, "--oidc-client-id", "tsdb", "--oidc-client-secret", "right"];
        string address = $"127.0.0.1:{PeerProcess.FreePortPair()}";
        await using ServerProcess first =
            await ServerProcess.StartAsync(directory["1"], ["--cluster-init", "--cluster-initial-nodes=1", "--cluster-listen", address, .. signIn]);
        string admin = _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1), "tsdb-admin");
        string token = $"{(await Response.OfAsync(await first.Client.PostAsync($"/api/v1/admin/cluster/token?p={admin}", null))).Data.GetProperty("token")}";
        await using ServerProcess second = await ServerProcess.StartAsync(
            directory["2"], ["--cluster-join", address, "--cluster-token", token, "--cluster-listen", $"127.0.0.1:{PeerProcess.FreePortPair()}", .. signIn]);

        await _browser.GetStringAsync(new Uri(first.Client.BaseAddress!, "/login"));

        // The second node authorizes the write and forwards it to the first, which must authorize it too.
        Response? written = null;
        var write = new Uri(second.Client.BaseAddress!, "/write");
        await Eventually.HoldsAsync(
            async () => (written = await Response.OfAsync(await _browser.PostAsync(write, new StringContent("m value=1")))).Status == 204,
            Eventually.MaxWait,
            () => written!.Text);
    }

    [Test]
    public async Task SignIn_WrongSecretOrProviderUnreachable_ReportsError()
    {
        await using RunningServer wrongSecret = await StartServerAsync("wrong");
        await using RunningServer noProvider = await StartServerAsync("right");

        Assert.That((await Response.OfAsync(await OpenAsync(wrongSecret, "/login"))).Text, Does.Contain("Sign-in failed").And.Contain("invalid_client"));
        await _provider.DisposeAsync();
        Assert.That((await Response.OfAsync(await OpenAsync(noProvider, "/"))).Status, Is.EqualTo(503));
    }

    private Task<RunningServer> StartServerAsync(string secret, params (string, string)[] more) =>
        RunningServer.StartAsync([("Oidc:Authority", _provider.Address), ("Oidc:ClientId", "tsdb"), ("Oidc:ClientSecret", secret), .. more]);

    private async Task<HttpResponseMessage> OpenAsync(RunningServer server, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(server.Client.BaseAddress!, path)) { Headers = { { "Accept", "text/html" } } };
        return await _browser.SendAsync(request);
    }

    private async Task<Response> SendAsync(RunningServer server, string path, string? body = null)
    {
        var uri = new Uri(server.Client.BaseAddress!, path);
        return await Response.OfAsync(await (body is null ? _browser.GetAsync(uri) : _browser.PostAsync(uri, new StringContent(body))));
    }
}
