using Microsoft.AspNetCore.Routing;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;

namespace Tsdb.Server.Tests.Access;

public sealed class RouteRightsTests
{
    /// <summary>Each method and path of a server, with the right it needs.</summary>
    internal static IEnumerable<(string Method, string Path, string Right, RouteScope Scope)> Of(RunningServer server) =>
        from endpoint in server.Endpoints
        let path = "/" + endpoint.RoutePattern.RawText!.TrimStart('/')
        from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET"]
        where method is not "HEAD" and not "OPTIONS" and not "CONNECT"
        orderby path, method
        select (method, path, AccessRightsText.Of(RouteRights.Of(endpoint)), RouteRights.ScopeOf(endpoint));

    [Test]
    public async Task EveryRoute_NeedsTheRightThatIsListedHere()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        IEnumerable<string> others = from route in Of(server) where route.Right != "read" select $"{route.Method} {route.Path} {route.Right}".TrimEnd();
        string listed = string.Join('\n', others);
        Assert.That(listed, Is.EqualTo("""
            GET /-/healthy
            GET /-/ready
            POST /api/v1/admin/cluster/drain admin
            POST /api/v1/admin/cluster/leave admin
            POST /api/v1/admin/cluster/promote admin
            POST /api/v1/admin/cluster/remove admin
            POST /api/v1/admin/cluster/set admin
            POST /api/v1/admin/cluster/token admin
            DELETE /api/v1/admin/queries admin
            DELETE /api/v1/admin/tenants admin
            GET /api/v1/admin/tenants admin
            POST /api/v1/admin/tenants admin
            PUT /api/v1/admin/tenants admin
            GET /api/v1/admin/tenants/defaults admin
            DELETE /api/v1/admin/tokens admin
            GET /api/v1/admin/tokens admin
            POST /api/v1/admin/tokens admin
            POST /api/v1/admin/tsdb/clean_tombstones admin
            PUT /api/v1/admin/tsdb/clean_tombstones admin
            POST /api/v1/admin/tsdb/compact admin
            POST /api/v1/admin/tsdb/delete_series admin
            PUT /api/v1/admin/tsdb/delete_series admin
            POST /api/v1/admin/tsdb/snapshot admin
            PUT /api/v1/admin/tsdb/snapshot admin
            POST /api/v1/import write
            POST /api/v1/import/csv write
            POST /api/v1/import/native write
            POST /api/v1/import/prometheus write
            POST /api/v1/otlp/v1/metrics write
            POST /api/v1/write write
            POST /api/v2/buckets write
            POST /api/v2/delete admin
            POST /api/v2/write write
            POST /api/v3/write_lp write
            GET /docs/favicon.svg
            GET /docs/scalar.aspnetcore.js
            GET /docs/scalar.js
            GET /health
            DELETE /metrics/job/{job}/{**labels} write
            POST /metrics/job/{job}/{**labels} write
            PUT /metrics/job/{job}/{**labels} write
            DELETE /metrics/job@base64/{job}/{**labels} write
            POST /metrics/job@base64/{job}/{**labels} write
            PUT /metrics/job@base64/{job}/{**labels} write
            POST /opentelemetry/v1/metrics write
            GET /ping
            GET /ready
            POST /v1/metrics write
            POST /write write
            """.ReplaceLineEndings("\n")), "a new route that asks for more, or less, than to read: say so here");
    }

    [Test]
    public async Task StatusAndAdministration_AreTheWholeServers_ButForWhatIsListedHere()
    {
        await using RunningServer server = await RunningServer.StartAsync();

        IEnumerable<string> ofTenants =
            from route in Of(server)
            where route.Scope != RouteScope.Server
            where route.Right == "admin" || route.Path == "/metrics" || route.Path.Contains("/status/", StringComparison.Ordinal)
            select route.Path.Split('/')[^1];

        Assert.That(ofTenants.Distinct(), Is.EquivalentTo(["queries", "delete_series", "delete", "access", "active_queries", "buildinfo", "tenant", "tsdb"]));
    }
}
