using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.AspNetCore.Endpoints.Admin;

/// <summary>Maps admin routes that change state. Defaults: POST, and <see cref="RoutePolicy.ServerAdmin"/>.</summary>
internal static class AdminRoutes
{
    /// <summary>Maps a handler that writes its own response.</summary>
    /// <remarks>
    /// The lambda hides the handler from routing, which reads its attributes. Those of an async method reference all its types, which would load Tsdb.Cluster
    /// into every server.
    /// </remarks>
    public static IEndpointConventionBuilder MapAdmin(
        this IEndpointRouteBuilder routes, string path, RequestDelegate handler, string[]? methods = null, RoutePolicy? policy = null) => routes
        .MapMethods(path, methods ?? [HttpMethods.Post], context => handler(context))
        .WithMetadata(policy ?? RoutePolicy.ServerAdmin, ErrorForm.Prometheus, MutatingEndpoint.Instance);

    /// <summary>Maps a command, and responds with 204 when it completes.</summary>
    public static IEndpointConventionBuilder MapCommand(
        this IEndpointRouteBuilder routes, string path, RequestDelegate command, string[]? methods = null, RoutePolicy? policy = null)
    {
        return routes.MapAdmin(path, RunAsync, methods, policy).WithStatuses(StatusCodes.Status204NoContent);

        async Task RunAsync(HttpContext context)
        {
            await command(context);
            context.Response.StatusCode = StatusCodes.Status204NoContent;
        }
    }
}
