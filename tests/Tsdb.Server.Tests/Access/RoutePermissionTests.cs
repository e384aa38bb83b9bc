using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Tsdb.AspNetCore.Access;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Tests.Access;

public sealed class RoutePermissionTests
{
    /// <summary>Lists every method and path of a server, with the permission that it requires. The files of the web UI need none.</summary>
    internal static IEnumerable<(string Method, string Path, string Permission, RouteScope Scope)> Of(RunningServer server) =>
        from endpoint in server.Endpoints
        let path = "/" + endpoint.RoutePattern.RawText!.TrimStart('/')
        from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET"]
        where method is not "HEAD" and not "OPTIONS" and not "CONNECT"
        let policy = endpoint.Metadata.GetRequiredMetadata<RoutePolicy>()
        where !policy.HasSignInForm
        orderby path, method
        select (method, path, AccessRightsText.Of(policy.Permission), policy.Scope);

    [Test]
    public async Task RequireForAll_RouteWithoutPolicy_FailsAndNamesIt()
    {
        await using WebApplication application = WebApplication.CreateSlimBuilder().Build();
        application.MapGet("/declared", _ => Task.CompletedTask).WithMetadata(RoutePolicy.Public);
        application.MapGet("/forgotten", _ => Task.CompletedTask);

        Assert.That(() => RoutePolicy.RequireForAll(application), Throws.InvalidOperationException.With.Message.EndsWith("RoutePolicy: HTTP: GET /forgotten."));
    }

    [Test]
    public async Task RoutesWithSignInForm_AreOnlyPageRedirectsAndAssets()
    {
        await using RunningServer server = await RunningServer.StartAsync();

        IEnumerable<string> paths =
            from endpoint in server.Endpoints where endpoint.Metadata.GetRequiredMetadata<RoutePolicy>().HasSignInForm select endpoint.RoutePattern.RawText;

        Assert.That(paths, Has.All.Match(@"^/(|graph|query|targets|rules|alerts|assets/.+|.+\.(js|css|svg))$"));
    }

    [Test]
    public async Task EveryWriteRoute_IsServedByPrimary()
    {
        await using RunningServer server = await RunningServer.StartAsync();

        RoutePolicy[] writes = [.. server.Endpoints.Select(endpoint => endpoint.Metadata.GetRequiredMetadata<RoutePolicy>())
            .Where(policy => policy.Permission == AccessRights.Write)];

        Assert.That(writes.Select(policy => policy.Forwarding), Is.Not.Empty.And.All.AnyOf(RouteForwarding.ToPrimary, RouteForwarding.ToHomePrimary));
        Assert.That(writes.Select(policy => policy.Scope), Is.All.EqualTo(RouteScope.Tenant));
    }

    [Test]
    public async Task EveryRoute_RequiresListedPermission()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        IEnumerable<string> others =
            from route in Of(server) where route.Permission != "read" select $"{route.Method} {route.Path} {route.Permission}".TrimEnd();
        string listed = string.Join('\n', others);
        Assert.That(listed, Is.EqualTo("""
            GET /-/healthy
            GET /-/ready
            POST /-/reload admin
            PUT /-/reload admin
            POST /api/v1/admin/cluster/cancel admin
            POST /api/v1/admin/cluster/decommission admin
            POST /api/v1/admin/cluster/drain admin
            POST /api/v1/admin/cluster/leave admin
            POST /api/v1/admin/cluster/move admin
            POST /api/v1/admin/cluster/promote admin
            POST /api/v1/admin/cluster/rebalance admin
            POST /api/v1/admin/cluster/recover admin
            POST /api/v1/admin/cluster/remove admin
            POST /api/v1/admin/cluster/set admin
            POST /api/v1/admin/cluster/snapshot admin
            POST /api/v1/admin/cluster/token admin
            POST /api/v1/admin/cluster/verify admin
            POST /api/v1/admin/forwarding/resend admin
            POST /api/v1/admin/mqtt/renew_filters admin
            DELETE /api/v1/admin/queries admin
            POST /api/v1/admin/retention/apply admin
            DELETE /api/v1/admin/tenants admin
            GET /api/v1/admin/tenants admin
            POST /api/v1/admin/tenants admin
            PUT /api/v1/admin/tenants admin
            GET /api/v1/admin/tenants/defaults admin
            POST /api/v1/admin/tier/forget admin
            POST /api/v1/admin/tier/recover admin
            POST /api/v1/admin/tier/sync admin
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
            POST /api/v1/dashboards write
            DELETE /api/v1/dashboards/{id} write
            PUT /api/v1/dashboards/{id} write
            POST /api/v1/import write
            POST /api/v1/import/csv write
            POST /api/v1/import/native write
            POST /api/v1/import/prometheus write
            POST /api/v1/import/table write
            POST /api/v1/import/table/check write
            POST /api/v1/import/table/delete admin
            DELETE /api/v1/import/table/mapping write
            PUT /api/v1/import/table/mapping write
            POST /api/v1/import/table/preview write
            POST /api/v1/otlp/v1/metrics write
            PUT /api/v1/tables/duplicates admin
            POST /api/v1/webhooks/test rules
            POST /api/v1/write write
            POST /api/v2/buckets write
            POST /api/v2/delete admin
            DELETE /api/v2/silence/{silenceID} rules
            POST /api/v2/silences rules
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
            """.ReplaceLineEndings("\n")), "list every route whose permission is not read");
    }

    [Test]
    public async Task StatusAndAdminRoutes_HaveServerScopeUnlessListed()
    {
        await using RunningServer server = await RunningServer.StartAsync();

        IEnumerable<string> tenantScoped =
            from route in Of(server)
            where route.Scope != RouteScope.Server
            where route.Permission == "admin" || route.Path == "/metrics" || route.Path.Contains("/status/", StringComparison.Ordinal)
            select route.Path.Split('/')[^1];

        Assert.That(
            tenantScoped.Distinct(),
            Is.EquivalentTo(
                ["queries", "delete_series", "delete", "access", "active_queries", "buildinfo", "tenant", "tsdb", "unread_metrics", "reads", "ha",
                    "duplicates"]));
    }
}
