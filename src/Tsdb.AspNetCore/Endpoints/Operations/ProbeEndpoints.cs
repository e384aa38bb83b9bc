using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;

namespace Tsdb.AspNetCore.Endpoints.Operations;

/// <summary><c>/-/healthy</c> and <c>/-/ready</c>: the liveness and readiness probes.</summary>
internal sealed class ProbeEndpoints(IDatabaseHost host) : IEndpoint
{
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMethods("/-/healthy", Methods, Healthy)
            .WithMetadata(RoutePolicy.Public, ErrorForm.Plain)
            .Documented("Operations", "Returns 200 while the process is running", "For liveness probes.");
        routes.MapMethods("/-/ready", Methods, Ready)
            .WithMetadata(RoutePolicy.Public, ErrorForm.Plain)
            .Documented(
                "Operations",
                "Returns 200 when the server is ready",
                "For readiness probes and load balancers. Returns 503 with Retry-After and the reason while the WAL is being replayed, while writes are " +
                "rejected until an operator intervenes, and while another node of the cluster should receive the requests.");
    }

    private static Task Healthy(HttpContext context) => RespondAsync(context, "TsdbServer is healthy.\n");

    private async Task Ready(HttpContext context)
    {
        await host.WaitForOpeningAsync();
        host.ThrowIfNotReady();
        await RespondAsync(context, "TsdbServer is ready.\n");
    }

    private static Task RespondAsync(HttpContext context, string text)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(text, context.RequestAborted);
    }
}
