using Tsdb.Embedded.Configuration;
using Tsdb.Model.Placement;
using Tsdb.Server.Configuration;
using Tsdb.Storage;

namespace Tsdb.Server.Tests.Tenants;

/// <summary>How the tenant of a request is selected.</summary>
public sealed class TenantSelectionTests
{
    private const string Names = "GET /api/v1/label/__name__/values";

    [Test]
    public async Task Write_SameSeriesInEachProtocol_IsIsolatedPerTenant()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string[] secrets = [harness.Admin, await harness.TenantAsync("a"), await harness.TenantAsync("b")];
        foreach ((int number, string protocol) in WriteProtocols.All.Index())
        {
            foreach ((int i, string secret) in secrets.Index().Concat(secrets.Index()))
            {
                Assert.That((await harness.WriteAsync(secret, protocol, $"m{number}", i + 1)).Status, Is.AnyOf(200, 204), protocol);
            }

            foreach ((int i, string secret) in secrets.Index())
            {
                Response response = await harness.SendAsync(secret, $"GET /api/v1/query?query=sum(m{number})&time={WriteProtocols.TimeSeconds}");
                Assert.That(response.Result, Does.EndWith($"\"{i + 1}\"]}}]"), protocol);
            }
        }
    }

    [Test]
    public async Task Header_SelectsAmongTokenTenants()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string both = await harness.TokenAsync("both", "read,write", "tenant=a,b");
        string plain = await harness.TokenAsync("plain", "read");
        await harness.TenantAsync("c");

        Assert.That((await harness.WriteAsync(both, "m value=1")).Text, Does.Contain("X-Scope-OrgID header: a, b"));
        Assert.That((await harness.WriteAsync(both, "of_a value=1", "a")).Status, Is.EqualTo(204));
        Assert.That((await harness.SendAsync(both, $"{Names}?tenant=a")).Text, Does.Contain("of_a"));
        Assert.That((await harness.SendAsync(both, Names, tenant: "b")).Data.GetArrayLength(), Is.Zero);
        Assert.That((await harness.SendAsync(harness.Admin, Names, tenant: "a")).Text, Does.Contain("of_a"));
        Assert.That((await harness.SendAsync(harness.Admin, Names, tenant: "other")).Status, Is.EqualTo(404));
        Assert.That((await harness.WriteAsync(harness.Admin, "m value=1", "anonymous")).Status, Is.EqualTo(503));
        Assert.That((await harness.SendAsync(both, $"{Names}?tenant=a", tenant: "b")).Text, Does.Contain("conflicting tenants"));
        Assert.That((await harness.SendAsync(plain, Names, tenant: "a")).Status, Is.EqualTo(403));
        Assert.That((await harness.SendAsync(both, Names, tenant: "c")).Text, Is.EqualTo((await harness.SendAsync(both, Names, tenant: "other")).Text));
    }

    [Test]
    public async Task Header_ServerWithoutTenants_MayNameOnlyTheDefault()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();

        Assert.That((await harness.WriteAsync(harness.Admin, "m value=1", "shop")).Status, Is.EqualTo(503));
        Assert.That((await harness.SendAsync(harness.Admin, Names, tenant: "shop")).Text, Does.Contain("Unknown tenant shop"));
        Assert.That((await harness.WriteAsync(harness.Admin, "as_for_mimir value=1", "anonymous")).Status, Is.EqualTo(204));
        Assert.That((await harness.SendAsync(harness.Admin, Names, tenant: "anonymous")).Text, Does.Contain("as_for_mimir"));
        Assert.That((await harness.WriteAsync(harness.Admin, "m value=1", "default")).Status, Is.EqualTo(204));
        Assert.That((await harness.SendAsync(harness.Admin, "POST /api/v1/admin/tsdb/delete_series?match[]=m", tenant: "shop")).Status, Is.EqualTo(404));
        Assert.That((await harness.SendAsync(harness.Admin, "POST /api/v2/delete?bucket=b&tenant=shop")).Status, Is.EqualTo(404));
        Assert.That(
            (await harness.SendAsync(harness.Admin, "POST /write", new StringContent("") { Headers = { { "X-Tsdb-Tenant", "a" } } })).Status, Is.EqualTo(404));
        await harness.RestartAsync();
        Assert.That(Directory.GetFiles(harness.Server.DataDirectory).Select(Path.GetFileName), Has.None.AnyOf("TENANTS", "USAGE"));
    }

    [Test]
    public async Task Header_AfterLastTenantIsDeleted_IsStillEnforced()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        await harness.TenantAsync("a");
        await harness.AdministerAsync($"DELETE {TenantHarness.Tenants}?name=a");
        await harness.RestartAsync();

        Assert.That((await harness.WriteAsync(harness.Admin, "m value=1", "a")).Status, Is.EqualTo(503));
    }

    [Test]
    public async Task Parameter_InFormBody_IsRejected()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        await harness.TenantAsync("a");

        Response response = await harness.SendAsync(
            harness.Admin, "POST /api/v1/admin/tsdb/delete_series", new FormUrlEncodedContent([new("match[]", "m"), new("tenant", "a")]));

        Assert.That(response.Text, Does.Contain("must be in the URL, not in the body"));
        await harness.AdministerAsync("POST /api/v1/admin/tsdb/delete_series?match[]=m&tenant=a");
    }

    [Test]
    public async Task Token_WithAnonymousAccess_StillSelectsTenant()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("AllowAnonymous", "true"));

        await harness.WriteAsync(await harness.TenantAsync("a"), "of_a value=1");

        Assert.That((await harness.WriteAsync("tsdb_unknown", "of_unknown value=1")).Status, Is.EqualTo(401));
        Assert.That((await harness.SendAsync(null, Names)).Data.GetArrayLength(), Is.Zero);
        Assert.That((await harness.SendAsync(null, Names, tenant: "a")).Text, Does.Contain("of_a"));
    }

    [Test]
    public async Task AnonymousReader_ReadsOnlyDefaultTenant()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync((AccessSettings.Anonymous.Key, "read"));
        Assert.That((await harness.SendAsync(null, "GET /metrics")).Status, Is.EqualTo(200));

        await harness.TenantAsync("a");

        Assert.That((await harness.SendAsync(null, Names)).Status, Is.EqualTo(200));
        Assert.That((await harness.SendAsync(null, Names, tenant: "a")).Status, Is.EqualTo(403));
        Assert.That((await harness.SendAsync(null, "GET /metrics")).Status, Is.EqualTo(401));
    }

    [Test]
    public async Task Delete_RevokesTokens_AndRecreatedTenantStartsEmpty()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string own = await harness.TenantAsync("a");
        string both = await harness.TokenAsync("both", "read", "tenant=a,b");
        await harness.WriteAsync(own, "old value=1\nagain value=1");

        await harness.AdministerAsync($"DELETE {TenantHarness.Tenants}?name=a");
        string later = await harness.TenantAsync("a");
        await harness.WriteAsync(later, "again value=1");

        Assert.That((await harness.WriteAsync(own, "old value=1")).Status, Is.EqualTo(401));
        Assert.That((await harness.SendAsync(both, Names, tenant: "a")).Status, Is.EqualTo(403));
        Assert.That((await harness.SendAsync(later, Names)).Data.GetRawText(), Is.EqualTo("[\"again\"]"));
        Assert.That((await harness.ListedAsync("a")).GetProperty("usage").GetProperty("samples").GetInt64(), Is.EqualTo(1));
    }

    [Test]
    public async Task AdminApi_InvalidRequest_ReportsCause()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        await harness.TenantAsync("t26821");
        (string Request, string Expected)[] cases =
        [
            ("POST tenants?name=t26821", "already"), ("POST tenants?name=t49091", "same ID"), ("POST tenants?name=a/b", "Invalid tenant name"),
            ("POST tenants?name=a&serie=1", "unknown limit"), ("POST tenants?name=a&series=-1", "a positive integer"),
            ("POST tenants?name=a&retention=5m", "1h to 100y"), ("POST tenants?name=a&bytes=much", "a size"),
            ("PUT tenants?name=a&series=1", "Unknown tenant a"),
            ("DELETE tenants?name=default", "cannot be deleted"), ("DELETE tenants?name=a", "Unknown tenant a"),
            ("POST tokens?name=t&allow=admin&tenant=", "Invalid tenant name"), ("DELETE tokens?name=root", "last non-expiring admin token"),
        ];

        foreach ((string request, string expected) in cases)
        {
            Response response = await harness.SendAsync(harness.Admin, request.Replace(" ", " /api/v1/admin/", StringComparison.Ordinal));
            Assert.That(response.Status, Is.InRange(400, 409), request);
            Assert.That(response.Text, Does.Contain(expected), request);
        }
    }

    [Test]
    public void Rule_WithTenantMatcher_AppliesToThatTenant()
    {
        Assert.That(SeriesRule.TryParseRetention("up{__tenant__=\"a\"} 7d", out RetentionRule? some), Is.True);
        Assert.That(SeriesRule.TryParseRollup("{__tenant__=\"a\"} 5m forever", out RollupRule? all), Is.True);

        Assert.That((some!.Tenant, $"{some.Matchers.Single()}"), Is.EqualTo((TenantId.OfName("a"), "__name__=\"up\"")));
        Assert.That((all!.Tenant, $"{all.Matchers.Single()}"), Is.EqualTo((TenantId.OfName("a"), "__name__=~\".*\"")));
        Assert.That(() => SeriesRule.TryParseRetention("{__tenant__=~\"a|b\"} 7d", out _), Throws.TypeOf<FormatException>());
    }
}
