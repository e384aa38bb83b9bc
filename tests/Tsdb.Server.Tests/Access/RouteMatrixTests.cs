using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Tests.Tenants;

namespace Tsdb.Server.Tests.Access;

/// <summary>Calls every route with every kind of credential. All data of one tenant contains the word "hidden", so that leaks can be detected.</summary>
public sealed partial class RouteMatrixTests
{
    private const string Hidden = "hidden";
    private const string Everything = "{__name__=~\".%2B\"}";

    [Test]
    public async Task EveryRoute_EnforcesPermissionsAndTenantIsolation()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string owner = await FillAsync(harness);
        string revoked = await harness.TokenAsync("revoked", "read,write,admin");
        await harness.SendAsync(revoked, "GET /api/v1/labels");
        await harness.AdministerAsync("DELETE /api/v1/admin/tokens?name=revoked");
        string?[] unknown = [null, "tsdb_wrong", revoked, await harness.TokenAsync("expired", "read,write,admin", "expires=1ms")];
        var known = new List<(string Permission, string Tenant, string Secret)>();
        foreach (string permission in (string[])["read", "write", "admin"])
        {
            foreach (string tenant in (string[])["other", "default", "*"])
            {
                known.Add((permission, tenant, await harness.TokenAsync($"{permission}-{tenant}", permission, $"tenant={tenant}")));
            }
        }

        foreach ((string method, string path, string needed, RouteScope scope) in RoutePermissionTests.Of(harness.Server))
        {
            foreach (string? secret in unknown)
            {
                Response response = await CallAsync(harness, secret, method, path, Hidden);
                Assert.That(response.Status, needed == "" ? Is.LessThan(400) : Is.EqualTo(401), $"{method} {path} with {secret}");
            }

            foreach ((string permission, string tenant, string secret) in known)
            {
                bool isAllowed = needed == "" || (needed == permission && (scope != RouteScope.Server || tenant == "*"));
                string label = $"{method} {path} with {permission} of {tenant}";
                Response response = await CallAsync(harness, secret, method, path);
                Assert.That(response.Status, isAllowed ? Is.Not.AnyOf(401, 403, 500) : Is.EqualTo(403), $"{label}: {response.Text}");
                if (tenant != "*" && (scope != RouteScope.None || path.StartsWith("/api", StringComparison.Ordinal)))
                {
                    Response foreign = await CallAsync(harness, secret, method, path, Hidden);
                    Assert.That(response.Text + foreign.Text, Does.Not.Contain(Hidden), label);
                    Assert.That(foreign.Status, Is.EqualTo(scope == RouteScope.None ? response.Status : 403), label);
                }
            }
        }

        // The same requests return the data to its owner, despite the deletions by the other tenants.
        foreach (string path in (string[])[
            "/api/v1/query", "/api/v1/query_range", "/api/v1/series", "/api/v1/labels", "/api/v1/label/{name}/values", "/api/v1/metadata",
            "/api/v1/query_exemplars", "/api/v1/export", "/api/v1/export/csv", "/api/v1/status/tsdb", "/api/v2/buckets", "/federate", "/query"])
        {
            Assert.That((await CallAsync(harness, owner, "GET", path)).Text, Does.Contain(Hidden), path);
        }

        Assert.That((await CallAsync(harness, owner, "POST", "/api/v1/read")).Text, Does.Contain(Hidden));
    }

    private static async Task<string> FillAsync(TenantHarness harness)
    {
        string owner = await harness.TenantAsync(Hidden);
        await harness.SendAsync(owner, "POST /write?db=hidden", new StringContent("hidden_block,hidden=hidden value=1"));
        await harness.AdministerAsync("POST /api/v1/admin/tsdb/compact");
        const string text = "# TYPE hidden counter\n# HELP hidden hidden\nhidden_total{job=\"hidden\"} 1 # {trace=\"hidden\"} 1\n# EOF\n";
        await harness.SendAsync(owner, "POST /api/v1/import/prometheus", new StringContent(text, new MediaTypeHeaderValue("application/openmetrics-text")));
        return owner;
    }

    // Requests all data, passing the parameters of every route at once, except those that this one rejects.
    private static Task<Response> CallAsync(TenantHarness harness, string? secret, string method, string path, string? tenant = null)
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        string target = RouteParameter().Replace(path, part => part.Value == "{name}" ? "__name__" : part.Value[1] == '*' ? "" : "v1");
        string parameters = path.StartsWith("/api/v1/admin", StringComparison.Ordinal)
            ? $"match[]={Everything}"
            : $"match[]={Everything}&query={Everything}&start={now - 600}&end={now + 60}&time={now + 1}&step=1&bucket=b"
                + "&q=SHOW DATABASES;SHOW MEASUREMENTS";
        IEnumerable<string> accepted = harness.Server.Endpoints.Where(route => route.RoutePattern.RawText == path)
            .SelectMany(route => route.Metadata.GetOrderedMetadata<AcceptedParameters>())
            .Where(list => list != DatabaseScope.Accepted) // a read must cover all databases
            .SelectMany(list => list.Names);
        parameters = string.Join('&', parameters.Split('&').ExceptBy(DataParameters.Names.Except(accepted), pair => pair.Split('=')[0]));
        return harness.SendAsync(secret, $"{method} {target}?{parameters}", BodyOf(path), tenant);
    }

    private static ByteArrayContent? BodyOf(string path) => path switch
    {
        "/api/v2/delete" => new StringContent("""{"start":"1970-01-01T00:00:00Z","stop":"2200-01-01T00:00:00Z"}"""),

        // One query, up to 2^42 ms, for __name__=~".+".
        "/api/v1/read" => new ByteArrayContent(Snappier.Snappy.CompressToArray(
            [0x0A, 26, 0x10, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x01, 0x1A, 16, 0x08, 2, 0x12, 8, .. "__name__"u8, 0x1A, 2, .. ".+"u8])),
        _ => null,
    };

    [GeneratedRegex("{[^}]+}")]
    private static partial Regex RouteParameter();
}
