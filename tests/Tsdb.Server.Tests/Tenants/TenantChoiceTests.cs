using Tsdb.Model.Placement;
using Tsdb.Server.Configuration;
using Tsdb.Storage;

namespace Tsdb.Server.Tests.Tenants;

/// <summary>How the tenant of a request is selected.</summary>
public sealed class TenantChoiceTests
{
    private const string Names = "GET /api/v1/label/__name__/values";

    [Test]
    public async Task Write_SameSeriesInEachProtocol_StaysWithItsTenant()
    {
        await using TenantBed bed = await TenantBed.StartAsync();
        string[] secrets = [bed.Boss, await bed.TenantAsync("a"), await bed.TenantAsync("b")];
        foreach ((int number, string protocol) in WriteProtocols.All.Index())
        {
            foreach ((int i, string secret) in secrets.Index().Concat(secrets.Index()))
            {
                Assert.That((await bed.WriteAsync(secret, protocol, $"m{number}", i + 1)).Status, Is.AnyOf(200, 204), protocol);
            }

            foreach ((int i, string secret) in secrets.Index())
            {
                Answer answer = await bed.SendAsync(secret, $"GET /api/v1/query?query=sum(m{number})&time={WriteProtocols.TimeSeconds}");
                Assert.That(answer.Result, Does.EndWith($"\"{i + 1}\"]}}]"), protocol);
            }
        }
    }

    [Test]
    public async Task Header_ChoosesAmongTheTenantsOfTheToken()
    {
        await using TenantBed bed = await TenantBed.StartAsync();
        string both = await bed.TokenAsync("both", "read,write", "tenant=a,b");
        string plain = await bed.TokenAsync("plain", "read");
        await bed.TenantAsync("c");

        Assert.That((await bed.WriteAsync(both, "m value=1")).Text, Does.Contain("X-Scope-OrgID header: a, b"));
        Assert.That((await bed.WriteAsync(both, "of_a value=1", "a")).Status, Is.EqualTo(204));
        Assert.That((await bed.SendAsync(both, $"{Names}?tenant=a")).Text, Does.Contain("of_a"));
        Assert.That((await bed.SendAsync(both, Names, tenant: "b")).Data.GetArrayLength(), Is.Zero);
        Assert.That((await bed.SendAsync(bed.Boss, Names, tenant: "a")).Text, Does.Contain("of_a"));
        Assert.That((await bed.SendAsync(bed.Boss, Names, tenant: "other")).Status, Is.EqualTo(404));
        Assert.That((await bed.SendAsync(both, $"{Names}?tenant=a", tenant: "b")).Text, Does.Contain("conflicting tenants"));
        Assert.That((await bed.SendAsync(plain, Names, tenant: "a")).Status, Is.EqualTo(403));
        Assert.That((await bed.SendAsync(both, Names, tenant: "c")).Text, Is.EqualTo((await bed.SendAsync(both, Names, tenant: "other")).Text));
    }

    [Test]
    public async Task Header_ServerWithoutTenants_IsPassedOver()
    {
        await using TenantBed bed = await TenantBed.StartAsync();

        Assert.That((await bed.WriteAsync(bed.Boss, "m value=1", "anonymous")).Status, Is.EqualTo(204));
        Assert.That((await bed.SendAsync(bed.Boss, "POST /api/v1/admin/tsdb/delete_series?match[]=m", tenant: "shop")).Status, Is.EqualTo(404));
        Assert.That((await bed.SendAsync(bed.Boss, "POST /api/v2/delete?bucket=b&tenant=shop")).Status, Is.EqualTo(404));
        Assert.That((await bed.SendAsync(bed.Boss, "POST /write", new StringContent("") { Headers = { { "X-Tsdb-Tenant", "a" } } })).Status, Is.EqualTo(404));
        await bed.RestartAsync();
        Assert.That(Directory.GetFiles(bed.Server.DataDirectory).Select(Path.GetFileName), Has.None.AnyOf("TENANTS", "USAGE"));
    }

    [Test]
    public async Task Header_AfterTheLastTenantWasDeleted_StillCounts()
    {
        await using TenantBed bed = await TenantBed.StartAsync();
        await bed.TenantAsync("a");
        await bed.AdministerAsync($"DELETE {TenantBed.Tenants}?name=a");
        await bed.RestartAsync();

        Assert.That((await bed.WriteAsync(bed.Boss, "m value=1", "a")).Status, Is.EqualTo(404));
    }

    [Test]
    public async Task Parameter_InAForm_IsRefusedAndNotPassedOver()
    {
        await using TenantBed bed = await TenantBed.StartAsync();
        await bed.TenantAsync("a");

        Answer answer = await bed.SendAsync(
            bed.Boss, "POST /api/v1/admin/tsdb/delete_series", new FormUrlEncodedContent([new("match[]", "m"), new("tenant", "a")]));

        Assert.That(answer.Text, Does.Contain("must be in the URL, not in the body"));
        await bed.AdministerAsync("POST /api/v1/admin/tsdb/delete_series?match[]=m&tenant=a");
    }

    [Test]
    public async Task Token_WhileAnybodyMayDoAnything_StillSaysWhose()
    {
        await using TenantBed bed = await TenantBed.StartAsync(("AllowAnonymous", "true"));

        await bed.WriteAsync(await bed.TenantAsync("a"), "of_a value=1");

        Assert.That((await bed.WriteAsync("tsdb_unknown", "of_unknown value=1")).Status, Is.EqualTo(401));
        Assert.That((await bed.SendAsync(null, Names)).Data.GetArrayLength(), Is.Zero);
        Assert.That((await bed.SendAsync(null, Names, tenant: "a")).Text, Does.Contain("of_a"));
    }

    [Test]
    public async Task Stranger_WhoMayRead_ReadsTheDefaultTenantAlone()
    {
        await using TenantBed bed = await TenantBed.StartAsync((AccessSettings.Anonymous.Key, "read"));
        Assert.That((await bed.SendAsync(null, "GET /metrics")).Status, Is.EqualTo(200));

        await bed.TenantAsync("a");

        Assert.That((await bed.SendAsync(null, Names)).Status, Is.EqualTo(200));
        Assert.That((await bed.SendAsync(null, Names, tenant: "a")).Status, Is.EqualTo(403));
        Assert.That((await bed.SendAsync(null, "GET /metrics")).Status, Is.EqualTo(401));
    }

    [Test]
    public async Task Delete_EndsItsTokens_AndALaterTenantOfTheNameGetsNothing()
    {
        await using TenantBed bed = await TenantBed.StartAsync();
        string own = await bed.TenantAsync("a");
        string both = await bed.TokenAsync("both", "read", "tenant=a,b");
        await bed.WriteAsync(own, "old value=1\nagain value=1");

        await bed.AdministerAsync($"DELETE {TenantBed.Tenants}?name=a");
        string later = await bed.TenantAsync("a");
        await bed.WriteAsync(later, "again value=1");

        Assert.That((await bed.WriteAsync(own, "old value=1")).Status, Is.EqualTo(401));
        Assert.That((await bed.SendAsync(both, Names, tenant: "a")).Status, Is.EqualTo(403));
        Assert.That((await bed.SendAsync(later, Names)).Data.GetRawText(), Is.EqualTo("[\"again\"]"));
        Assert.That((await bed.ListedAsync("a")).GetProperty("usage").GetProperty("samples").GetInt64(), Is.EqualTo(1));
    }

    [Test]
    public async Task Administration_Mistakes_AreNamed()
    {
        await using TenantBed bed = await TenantBed.StartAsync();
        await bed.TenantAsync("t26821");
        (string Request, string Expected)[] mistakes =
        [
            ("POST tenants?name=t26821", "already"), ("POST tenants?name=t49091", "same ID"), ("POST tenants?name=a/b", "Invalid tenant name"),
            ("POST tenants?name=a&serie=1", "unknown limit"), ("POST tenants?name=a&series=-1", "a positive integer"),
            ("POST tenants?name=a&retention=5m", "1h to 100y"), ("POST tenants?name=a&bytes=much", "a size"),
            ("PUT tenants?name=a&series=1", "Unknown tenant a"),
            ("DELETE tenants?name=default", "cannot be deleted"), ("DELETE tenants?name=a", "Unknown tenant a"),
            ("POST tokens?name=t&allow=admin&tenant=", "Invalid tenant name"), ("DELETE tokens?name=root", "last non-expiring admin token"),
        ];

        foreach ((string request, string told) in mistakes)
        {
            Answer answer = await bed.SendAsync(bed.Boss, request.Replace(" ", " /api/v1/admin/", StringComparison.Ordinal));
            Assert.That(answer.Status, Is.InRange(400, 409), request);
            Assert.That(answer.Text, Does.Contain(told), request);
        }
    }

    [Test]
    public void Rule_NamesATenant_IsForThatOne()
    {
        Assert.That(SeriesRule.TryParseRetention("up{__tenant__=\"a\"} 7d", out RetentionRule? some), Is.True);
        Assert.That(SeriesRule.TryParseRollup("{__tenant__=\"a\"} 5m forever", out RollupRule? all), Is.True);

        Assert.That((some!.Tenant, $"{some.Matchers.Single()}"), Is.EqualTo((TenantId.OfName("a"), "__name__=\"up\"")));
        Assert.That((all!.Tenant, $"{all.Matchers.Single()}"), Is.EqualTo((TenantId.OfName("a"), "__name__=~\".*\"")));
        Assert.That(() => SeriesRule.TryParseRetention("{__tenant__=~\"a|b\"} 7d", out _), Throws.TypeOf<FormatException>());
    }
}
