using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Configuration;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/-/reload</c>: reloads the Prometheus configuration of this node.</summary>
internal sealed class ReloadEndpoint(ServerOptions options, MonitoringHost? monitoring = null) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/-/reload", [HttpMethods.Post, HttpMethods.Put], HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin with { AllowsLocal = options.Monitoring.AllowsLocalReload }, ErrorForm.Plain, MutatingEndpoint.Instance)
        .WithStatuses(StatusCodes.Status409Conflict, StatusCodes.Status500InternalServerError)
        .Documented(
            "Monitoring",
            "Reloads the Prometheus configuration",
            "Reloads the file and its rule files on this node. After an error, which is a 500 with file and line, the former configuration keeps running.");

    private Task HandleAsync(HttpContext context)
    {
        string? error = options.Monitoring.ConfigPath is not null
            ? monitoring!.Reload()
            : throw new RequestException(
                StatusCodes.Status409Conflict, $"There is nothing to reload: the server runs without {MonitoringSettings.Config.Option}.");
        context.Response.StatusCode = error is null ? StatusCodes.Status200OK : StatusCodes.Status500InternalServerError;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(error is null ? "" : $"failed to reload config: {error}\n", context.RequestAborted);
    }
}
