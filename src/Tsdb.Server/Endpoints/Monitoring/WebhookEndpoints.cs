using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/api/v1/webhooks</c>: lists and tests the webhooks of a tenant. No request can set or read a URL.</summary>
internal sealed class WebhookEndpoints(WebhookListing? webhooks = null) : IEndpoint
{
    private static readonly WebhookList None = new([]);

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/webhooks", ListAsync)
            .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented("Monitoring", "Lists webhooks", "Those of the tenant, with the rules that they cover and their state on this node.");
        routes.MapPost("/api/v1/webhooks/test", TestAsync)
            .WithMetadata(RoutePolicy.TenantRules, ErrorForm.Prometheus, MutatingEndpoint.Instance)
            .Documented("Monitoring", "Tests webhooks", "Sends the alert `TsdbTest` once to each webhook of the tenant. Each that fails has an `error`.");
    }

    private Task ListAsync(HttpContext context) =>
        Envelope.WriteAsync(context, webhooks?.List(context.Tenant().Name) ?? None, MonitoringJson.Default.Webhooks);

    private async Task TestAsync(HttpContext context) => await Envelope.WriteAsync(
        context, webhooks is null ? None : await webhooks.TestAsync(context.Tenant().Name), MonitoringJson.Default.Webhooks);
}
