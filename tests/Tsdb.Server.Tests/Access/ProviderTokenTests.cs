using System.Net.Http.Headers;

namespace Tsdb.Server.Tests.Access;

/// <summary>People come in with the access tokens of an identity provider.</summary>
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
    public async Task Request_TokenOfTheProvider_MayDoWhatItsRolesSay()
    {
        DateTimeOffset later = DateTimeOffset.UtcNow.AddHours(1);
        string reader = _provider.Issue("tsdb", later);
        string writer = _provider.Issue("tsdb", later, "tsdb-write");
        string admin = _provider.Issue("tsdb", later, "tsdb-admin");

        Assert.That(await AskAsync(HttpMethod.Get, Query, secret: null), Is.EqualTo(401));
        Assert.That(await AskAsync(HttpMethod.Get, Query, reader), Is.EqualTo(200));
        Assert.That(await AskAsync(HttpMethod.Post, "/write", reader), Is.EqualTo(403));
        Assert.That(await AskAsync(HttpMethod.Post, "/write", writer), Is.EqualTo(204));
        Assert.That(await AskAsync(HttpMethod.Post, Snapshot, writer), Is.EqualTo(403));
        Assert.That(await AskAsync(HttpMethod.Post, Snapshot, admin), Is.EqualTo(200));
    }

    [Test]
    public async Task Request_TokenForOthersOrTooOldOrChanged_IsRefused()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        string good = _provider.Issue("tsdb", now.AddHours(1));

        Assert.That(await AskAsync(HttpMethod.Get, Query, _provider.Issue("payroll", now.AddHours(1))), Is.EqualTo(401));
        Assert.That(await AskAsync(HttpMethod.Get, Query, _provider.Issue("tsdb", now.AddHours(-1))), Is.EqualTo(401));
        Assert.That(await AskAsync(HttpMethod.Get, Query, good[..^4] + "AAAA"), Is.EqualTo(401));
    }

    [Test]
    public async Task Request_ProviderDoesNotAnswer_IsToldToTryAgain()
    {
        string token = _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1));
        await _provider.DisposeAsync();

        Assert.That(await AskAsync(HttpMethod.Post, "/write", token), Is.EqualTo(503));
    }

    [Test]
    public async Task Request_ProviderChangedItsKeyAndIsAway_IsToldToTryAgain()
    {
        Assert.That(await AskAsync(HttpMethod.Get, Query, _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1))), Is.EqualTo(200));
        _provider.KeyId = "two";
        string token = _provider.Issue("tsdb", DateTimeOffset.UtcNow.AddHours(1));
        await _provider.DisposeAsync();

        Assert.That(await AskAsync(HttpMethod.Get, Query, token[..^8] + "AAAAAAAA"), Is.EqualTo(503));
    }

    [Test]
    public async Task Request_ClaimNamesATenant_IsForThatOneAlone()
    {
        DateTimeOffset later = DateTimeOffset.UtcNow.AddHours(1);
        string admin = _provider.Issue("tsdb", later, "tsdb-admin");
        _provider.Claims["tenants"] = "shop";
        string ofShop = _provider.Issue("tsdb", later, "tsdb-admin");

        Assert.That(await AskAsync(HttpMethod.Get, Query, ofShop), Is.EqualTo(404), "and not the default tenant instead");
        Assert.That(await AskAsync(HttpMethod.Post, "/api/v1/admin/tenants?name=shop", admin), Is.EqualTo(204));
        Assert.That(await AskAsync(HttpMethod.Get, Query, ofShop), Is.EqualTo(200));
        Assert.That(await AskAsync(HttpMethod.Get, $"{Query}&tenant=default", ofShop), Is.EqualTo(403));
        Assert.That(await AskAsync(HttpMethod.Post, Snapshot, ofShop), Is.EqualTo(403));
    }

    private async Task<int> AskAsync(HttpMethod method, string path, string? secret)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Authorization = secret is null ? null : new AuthenticationHeaderValue("Bearer", secret);
        request.Content = path == "/write" ? new StringContent("m v=1\n") : null;
        using HttpResponseMessage response = await _server.Client.SendAsync(request);
        return (int)response.StatusCode;
    }
}
