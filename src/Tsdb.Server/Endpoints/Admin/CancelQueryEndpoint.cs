using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Queries;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>DELETE /api/v1/admin/queries</c>: cancels a query.</summary>
internal sealed class CancelQueryEndpoint(ActiveQueries queries, AccessPolicy access) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapDelete("/api/v1/admin/queries", HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin with { Scope = RouteScope.Tenant }, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Ends a query",
            "One that waits or runs at this server. Its client is told that it was ended.",
            new DocumentedParameter("id", "As /api/v1/status/active_queries lists it.") { IsRequired = true });

    private async Task HandleAsync(HttpContext context)
    {
        string id = (await RequestParameters.ReadAsync(context)).Text("id");
        RunningQuery running = queries.List().FirstOrDefault(query => $"{query.Id}" == id && access.CanMonitor(context, query.Description.Tenant))
            ?? throw new RequestException(StatusCodes.Status404NotFound, $"There is no query {id}: it may have ended.");
        await running.Ended.CancelAsync();
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
