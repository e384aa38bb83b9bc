using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary>
/// <c>POST /api/v1/admin/cluster/drain</c>, <c>/remove</c> and <c>/leave</c>: drains a member before a planned stop, or removes it permanently.
/// </summary>
internal sealed class ClusterChangeEndpoints(IClusterHost cluster) : IEndpoint
{
    private static readonly DocumentedParameter Member = new("member", "The member's address for other servers, such as first:9202.");

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/api/v1/admin/cluster/drain", context => HandleAsync(context, leaves: false))
            .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented(
                "Administration",
                "Lets another server take writes",
                "Before a planned stop: the member, or this server where none is named, takes no writes until it has started again.",
                Member)
            .WithStatuses(StatusCodes.Status204NoContent);
        routes.MapPost("/api/v1/admin/cluster/remove", context => HandleAsync(context, leaves: true))
            .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented(
                "Administration",
                "Takes a server out of the cluster",
                "For good: it cannot come back with its data folder.",
                Member with { IsRequired = true })
            .WithStatuses(StatusCodes.Status204NoContent);
        routes.MapPost("/api/v1/admin/cluster/leave", LeaveAsync)
            .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented(
                "Administration",
                "Makes a single server of this one",
                "It leaves its cluster, keeps its data, and starts anew. Refused while the others need it.")
            .WithStatuses(StatusCodes.Status204NoContent);
    }

    private async Task LeaveAsync(HttpContext context)
    {
        await cluster.Admin.LeaveAsync(context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private async Task HandleAsync(HttpContext context, bool leaves)
    {
        string? member = (await RequestParameters.ReadAsync(context)).Find("member");
        if (leaves && member is null)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "missing required parameter \"member\"");
        }

        await cluster.Admin.ChangeAsync(member, leaves, context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
