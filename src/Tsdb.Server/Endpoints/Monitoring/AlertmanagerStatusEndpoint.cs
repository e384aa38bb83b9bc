using System.Diagnostics;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>GET /api/v2/status</c>: the status in Alertmanager's API, with which Grafana tests a data source and shows the routing.</summary>
internal sealed class AlertmanagerStatusEndpoint(WebhookListing? webhooks = null) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/api/v2/status", HandleAsync)
        .WithMetadata(RoutePolicy.TenantRead, AlertmanagerErrorForm.Instance)
        .Documented("Monitoring", "Returns the status of an Alertmanager", "For Grafana's Alertmanager data source and similar clients.");

    // Grafana parses this with Alertmanager's code, which requires a root route, and a receiver for each name that a route has.
    private static string ConfigOf((string Name, string[] Matchers, bool IsPerAlert)[] routes)
    {
        List<string> lines = ["route:", $"  receiver: {AlertReceiver.NoneName}", "  group_by: [alertname]", "  routes:"];
        foreach ((string name, string[] matchers, bool isPerAlert) in routes)
        {
            string quoted = string.Join(", ", matchers.Select(matcher => $"'{matcher.Replace("'", "''", StringComparison.Ordinal)}'"));
            lines.Add($"  - {{receiver: {name}, continue: true, matchers: [{quoted}]{(isPerAlert ? ", group_by: ['...']" : "")}}}");
        }

        return string.Join('\n', [.. lines, "receivers:", $"- name: {AlertReceiver.NoneName}", .. routes.Select(route => $"- name: {route.Name}"), ""]);
    }

    private Task HandleAsync(HttpContext context)
    {
        using var process = Process.GetCurrentProcess();
        var status = new AlertmanagerStatus(
            new AlertmanagerCluster("disabled", Peers: []),
            new AlertmanagerVersion(ProductVersion.Text, ProductVersion.Revision, Branch: "", BuildUser: "", BuildDate: "", GoVersion: ""),
            new AlertmanagerRouting(ConfigOf(webhooks?.RoutesOf(context.Tenant().Name) ?? [])),
            new Rfc3339Time(process.StartTime.ToUniversalTime(), Decimals: 3));
        return JsonOutput.RespondAsync(context, status, MonitoringJson.Default.AlertmanagerStatus);
    }
}
