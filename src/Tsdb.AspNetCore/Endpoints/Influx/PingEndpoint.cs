using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary><c>GET</c> and <c>HEAD /ping</c>: the liveness check of Influx clients.</summary>
internal sealed class PingEndpoint : IEndpoint
{
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/ping", Methods, Handle)
        .WithMetadata(RoutePolicy.Public)
        .Documented("Influx", "Returns 204 while the server is running", "The header X-Influxdb-Version has the emulated InfluxDB version.")
        .WithStatuses(StatusCodes.Status204NoContent);

    private static Task Handle(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        context.Response.Headers["X-Influxdb-Version"] = InfluxIdentity.Version;
        context.Response.Headers["X-Influxdb-Build"] = "OSS";
        return Task.CompletedTask;
    }
}
