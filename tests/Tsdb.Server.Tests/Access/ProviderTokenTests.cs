using System.Net.Http.Headers;
using System.Text.Json;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Access;

/// <summary>Authentication with access tokens from an OIDC provider.</summary>
public sealed class ProviderTokenTests
{
    private const string Query = "/api/v1/query?query=1";
    private const string Snapshot = "/api/v1/admin/tsdb/snapshot";

    private IdentityProvider _provider = null!;
    private RunningServer _server = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _provider = await IdentityProvider.StartAsync();
        _server = await RunningServer.StartAsync(("Oidc:Authority", _provider.Address));
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        await _provider.DisposeAsync();
    }

    [Test]
    public async Task Request_ProviderToken_HasPermissionsOfItsRoles()
    {
        DateTimeOffset later = DateTimeOffset.UtcNow.AddHours(1);
        string reader = _provider.Issue("tsdb", later, "tsdb-read");
        string writer = _provider.Issue("tsdb", later, "tsdb-write");
        string admin = _provider.Issue("tsdb", later, "tsdb-admin");

        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, secret: null), Is.EqualTo(401));
        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, reader), Is.EqualTo(200));
        Assert.That(await GetStatusAsync(HttpMethod.Post, "/write", reader), Is.EqualTo(403));
        Assert.That(await GetStatusAsync(HttpMethod.Post, "/write", writer), Is.EqualTo(204));
        Assert.That(await GetStatusAsync(HttpMethod.Post, Snapshot, writer), Is.EqualTo(403));
        Assert.That(await GetStatusAsync(HttpMethod.Post, Snapshot, admin), Is.EqualTo(200));
    }

    [TestCase(null, "", 403)]
    [TestCase(null, "customer", 403)]
    [TestCase(null, "tsdb-write", 200)]
    [TestCase(null, "tsdb-admin", 200)]
    [TestCase("*", "", 200)]
    [TestCase("analyst", "analyst", 200)]
    [TestCase("analyst", "tsdb-write", 403)]
    public async Task Read_ProviderAccount_NeedsARole(string? readValue, string role, int status)
    {
        if (readValue is not null)
        {
            await _server.DisposeAsync();
            _server = await RunningServer.StartAsync(("Oidc:Authority", _provider.Address), ("Oidc:Read", readValue));
        }

        Response response = await SendAsync(HttpMethod.Get, Query, IssueWith("{}", role.Length > 0 ? [role] : []));

        Assert.That(response.Status, Is.EqualTo(status));
        Assert.That(response.Text, Does.Contain(status == 200 ? "success" : $"granted by the value {readValue ?? "tsdb-read"} in the claim roles"));
    }

    [Test]
    public async Task Request_WrongAudienceExpiredOrTampered_Returns401()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        string good = _provider.Issue("tsdb", now.AddHours(1));

        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, _provider.Issue("payroll", now.AddHours(1))), Is.EqualTo(401));
        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, _provider.Issue("tsdb", now.AddHours(-1))), Is.EqualTo(401));
        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, good[..^4] + "AAAA"), Is.EqualTo(401));
    }

    [Test]
    public async Task Request_ProviderUnreachable_Returns503()
    {
        string token = _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1));
        await _provider.DisposeAsync();

        Assert.That(await GetStatusAsync(HttpMethod.Post, "/write", token), Is.EqualTo(503));
    }

    [Test]
    public async Task Request_KeyRotatedAndProviderUnreachable_Returns503()
    {
        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, IssueWith("{}", "tsdb-read")), Is.EqualTo(200));
        _provider.KeyId = "two";
        string token = _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1));
        await _provider.DisposeAsync();

        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, token[..^8] + "AAAAAAAA"), Is.EqualTo(503));
    }

    [Test]
    public async Task Request_TenantClaim_LimitsAccessToThatTenant()
    {
        DateTimeOffset later = DateTimeOffset.UtcNow.AddHours(1);
        string admin = _provider.Issue("tsdb", later, "tsdb-admin");
        _provider.Claims["tenants"] = "shop";
        string shopAdmin = _provider.Issue("tsdb", later, "tsdb-admin");

        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, shopAdmin), Is.EqualTo(404), "must not fall back to the default tenant");
        Assert.That(await GetStatusAsync(HttpMethod.Post, "/api/v1/admin/tenants?name=shop", admin), Is.EqualTo(204));
        Assert.That(await GetStatusAsync(HttpMethod.Get, Query, shopAdmin), Is.EqualTo(200));
        Assert.That(await GetStatusAsync(HttpMethod.Get, $"{Query}&tenant=default", shopAdmin), Is.EqualTo(403));
        Assert.That(await GetStatusAsync(HttpMethod.Post, Snapshot, shopAdmin), Is.EqualTo(403));
    }

    [TestCase("""{"tenants":["*"]}""", 200)]
    [TestCase("""{"tenants":"*"}""", 200)]
    [TestCase("""{"tenants":["shop"]}""", 403)]
    [TestCase("""{"tenants":[]}""", 403)]
    [TestCase("""{"tenants":""}""", 403)]
    [TestCase("""{"tenants":null}""", 403)]
    [TestCase("""{"tenants":"shop *"}""", 403)]
    [TestCase("{}", 403)]
    public async Task Request_AdminWhenTenantsExist_NeedsWildcardForAllTenants(string claims, int status)
    {
        await CreateTenantAsync("lab");
        string admin = IssueWith(claims, "tsdb-admin");

        Assert.That(await GetStatusAsync(HttpMethod.Get, $"{Query}&tenant=lab", admin), Is.EqualTo(status));
        Assert.That(await GetStatusAsync(HttpMethod.Post, "/api/v1/admin/tokens?name=mine&allow=read,write,admin", admin), Is.EqualTo(status));
    }

    [TestCase("""{"_claim_names":{"groups":"src1"}}""")]
    [TestCase("""{"hasgroups":true}""")]
    public async Task Request_TenantsClaimOverage_DoesNotFallBackToDefaultTenant(string claims)
    {
        await _server.DisposeAsync();
        _server = await RunningServer.StartAsync(("Oidc:Authority", _provider.Address), ("Oidc:TenantsClaim", "groups"));
        await CreateTenantAsync("lab");

        Response response = await SendAsync(HttpMethod.Post, "/write", IssueWith(claims, "tsdb-write"));

        Assert.That($"{response.Status} {response.Text}", Does.StartWith("403").And.Contain("too many values"));
    }

    [TestCase("realm_access.roles", """{"realm_access":{"roles":["offline_access","tsdb-write"]}}""", 204)]
    [TestCase("resource_access.tsdb.roles", """{"resource_access":{"tsdb":{"roles":["tsdb-write"]}}}""", 204)]
    [TestCase("resource_access.tsdb.roles", """{"resource_access":{"other":{"roles":["tsdb-write"]}}}""", 403)]
    [TestCase("resource_access.tsdb.example.org.roles", """{"resource_access":{"tsdb.example.org":{"roles":["tsdb-write"]}}}""", 204)]
    [TestCase("https://example.org/roles", """{"https://example.org/roles":["tsdb-write"]}""", 204)]
    [TestCase("realm_access.roles", """{"realm_access":"{\"roles\":[\"tsdb-write\"]}"}""", 403)]
    [TestCase("scope", """{"scope":"openid tsdb-write"}""", 204)]
    [TestCase("scp", """{"scp":["openid","tsdb-write"]}""", 204)]
    [TestCase("groups", """{"groups":["former tsdb-write"]}""", 403)]
    public async Task Request_RightsClaimInProviderFormats_IsParsed(string claim, string claims, int status)
    {
        await _server.DisposeAsync();
        _server = await RunningServer.StartAsync(("Oidc:Authority", _provider.Address), ("Oidc:RightsClaim", claim));

        Assert.That(await GetStatusAsync(HttpMethod.Post, "/write", IssueWith(claims)), Is.EqualTo(status));
    }

    [Test]
    public async Task Request_TokenRejected_LogsFailedCheckOnce()
    {
        using var logging = new ListLoggerFactory();
        await _server.DisposeAsync();
        _server = await RunningServer.StartLoggedAsync(logging, ("Oidc:Authority", _provider.Address));
        DateTimeOffset now = DateTimeOffset.UtcNow;
        (string Token, string Message)[] rejected =
        [
            (_provider.Issue("account", now.AddHours(1)), "audience check: its aud is \"account\", but --oidc-audience is \"tsdb\""),
            (_provider.Issue("tsdb", now.AddHours(-1)), "expiry check"),
            (_provider.Issue("tsdb", now.AddDays(2)), "not-before check"),
            (_provider.Issue("tsdb", now.AddHours(1))[..^4] + "AAAA", "signature check"),
            ("eyJ.x", "format check"),
            (IssueWith("""{"iss":"https://other.example.org"}"""), "issuer check: its iss is \"https://other.example.org\""),
        ];

        await Task.WhenAll(rejected.Select(async failure => Assert.That(await GetStatusAsync(HttpMethod.Get, Query, failure.Token), Is.EqualTo(401))));
        await GetStatusAsync(HttpMethod.Get, Query, rejected[0].Token);

        foreach ((_, string message) in rejected)
        {
            Assert.That(logging.Logger.Messages.Select(entry => entry.Message), Has.One.Contains(message));
        }
    }

    private async Task CreateTenantAsync(string name) =>
        Assert.That(await GetStatusAsync(HttpMethod.Post, $"/api/v1/admin/tenants?name={name}", IssueWith("{}", "tsdb-admin")), Is.EqualTo(204));

    private string IssueWith(string claims, params string[] roles)
    {
        foreach (JsonProperty claim in JsonElement.Parse(claims).EnumerateObject())
        {
            _provider.Claims[claim.Name] = claim.Name == "iss" ? claim.Value.GetString()! : claim.Value;
        }

        return _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1), roles);
    }

    private async Task<int> GetStatusAsync(HttpMethod method, string path, string? secret) => (await SendAsync(method, path, secret)).Status;

    private async Task<Response> SendAsync(HttpMethod method, string path, string? secret)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Authorization = secret is null ? null : new AuthenticationHeaderValue("Bearer", secret);
        request.Content = path == "/write" ? new StringContent("m v=1\n") : null;
        return await Response.OfAsync(await _server.Client.SendAsync(request));
    }
}
