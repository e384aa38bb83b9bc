using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/api/v1/alertmanagers</c>: where alerts are sent.</summary>
internal sealed class AlertmanagersEndpoint(AlertingService? alerting = null) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/api/v1/alertmanagers", ReadMethods.GetAndPost, HandleAsync)
        .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
        .Documented("Monitoring", "Lists Alertmanagers", "Those that get the alerts of all tenants, and those that relabeling drops.");

    private Task HandleAsync(HttpContext context) =>
        Envelope.WriteAsync(context, alerting?.List() ?? new AlertmanagerList([], []), MonitoringJson.Default.Alertmanagers);
}
