using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Status;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Application;

/// <summary>An application's form of <c>/api/v1/status/access</c>, and the response to the server's other routes.</summary>
internal sealed class ApplicationStatusEndpoints : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/access", DescribeAsync).WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus);

        // The application's fallback page would respond with 200: Grafana, which probes for routes such as /api/v1/rules, would get HTML, and a writer
        // would take it for an acknowledgment.
        foreach (string pattern in (string[])["/api/v1/{**route}", "/metrics/job/{**group}", "/metrics/job@base64/{**group}"])
        {
            routes.MapMethods(pattern, [HttpMethods.Get, HttpMethods.Post, HttpMethods.Put, HttpMethods.Delete], Reject)
                .WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus);
        }
    }

    private static Task Reject(HttpContext context) => ErrorForm.Prometheus.WriteAsync(
        context, new Failure(StatusCodes.Status404NotFound, "not_found", $"An application does not serve {context.Request.Method} {context.Request.Path}."));

    private static Task DescribeAsync(HttpContext context)
    {
        string tenant = context.Tenant().Name;
        TsdbEndpointOptions options = ApplicationAccess.OptionsOf(context);
        string rights = AccessRightsText.Of(options.Rights) + (options.AllowDashboardChanges ? ",dashboards" : "");
        var status = new AccessStatus(
            context.User.Identity?.Name, rights, tenant, [tenant], WholeServer: false, SignedIn: false, CanSignIn: false, AcceptsTokens: false);
        return Envelope.WriteAsync(context, status, DatabaseStatusJson.Default.Access);
    }
}
