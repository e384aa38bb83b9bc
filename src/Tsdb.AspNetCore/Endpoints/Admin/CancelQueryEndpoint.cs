using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.AspNetCore.Endpoints.Admin;

/// <summary><c>DELETE /api/v1/admin/queries</c>: cancels a query.</summary>
internal sealed class CancelQueryEndpoint(ActiveQueries queries, IAccessPolicy access) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapCommand("/api/v1/admin/queries", CancelAsync, [HttpMethods.Delete], RoutePolicy.ServerAdmin with { Scope = RouteScope.Tenant })
        .Documented(
            "Administration",
            "Cancels a query",
            "Cancels a query that is queued or running on this node. Its client receives an error.",
            new DocumentedParameter("id", "The ID from /api/v1/status/active_queries.") { IsRequired = true });

    private async Task CancelAsync(HttpContext context)
    {
        string id = (await RequestParameters.ReadAsync(context)).Text("id");
        RunningQuery running = queries.List().FirstOrDefault(query => $"{query.Id}" == id && access.CanMonitor(context, query.Description.Tenant))
            ?? throw new RequestException(StatusCodes.Status404NotFound, $"Query {id} not found; it may have finished.");
        await running.AdminCancellation.CancelAsync();
    }
}
