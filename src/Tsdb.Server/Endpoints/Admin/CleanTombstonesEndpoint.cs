using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tsdb/clean_tombstones</c>: reclaims the disk space of deleted samples, as in Prometheus.</summary>
internal sealed class CleanTombstonesEndpoint(DatabaseHost host) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/api/v1/admin/tsdb/clean_tombstones", [HttpMethods.Post, HttpMethods.Put], HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented("Administration", "Gives back the room of deleted samples", "Answers 204 when no block holds deleted samples any more.")
        .WithStatuses(StatusCodes.Status204NoContent);

    private async Task HandleAsync(HttpContext context)
    {
        await host.Database.ReclaimAsync(context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
