using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/tsdb/compact</c>: flushes and compacts everything now.</summary>
internal sealed class CompactEndpoint(DatabaseHost host) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/admin/tsdb/compact", HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented("Administration", "Flushes and compacts everything now", "Answers 204 when everything in memory is in blocks and the blocks have settled.")
        .WithStatuses(StatusCodes.Status204NoContent);

    private async Task HandleAsync(HttpContext context)
    {
        await host.Database.CompactAsync(context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
