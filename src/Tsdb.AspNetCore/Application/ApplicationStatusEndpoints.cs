using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Status;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;

namespace Tsdb.AspNetCore.Application;

/// <summary>An application's form of <c>/api/v1/status/access</c>, and the response to the server's other routes.</summary>
internal sealed class ApplicationStatusEndpoints : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/access", DescribeAsync).WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus);

        // Grafana probes for routes such as /api/v1/rules. The fallback page of a single-page application would respond with 200 and HTML.
        routes.MapGet("/api/v1/{**route}", Reject).WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus);
    }

    private static Task Reject(HttpContext context) => ErrorForm.Prometheus.WriteAsync(
        context, new Failure(StatusCodes.Status404NotFound, "not_found", $"An application does not serve GET {context.Request.Path}."));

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
