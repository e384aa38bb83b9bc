using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Operations;

/// <summary><c>/-/healthy</c> and <c>/-/ready</c>: the liveness and readiness probes.</summary>
internal sealed class ProbeEndpoints(DatabaseHost host) : IEndpoint
{
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMethods("/-/healthy", Methods, Healthy)
            .WithMetadata(RoutePolicy.Public, ErrorForm.Plain, InlineRequests.Allowed)
            .Documented("Operations", "Answers 200 while the process runs", "For liveness probes.");
        routes.MapMethods("/-/ready", Methods, Ready)
            .WithMetadata(RoutePolicy.Public, ErrorForm.Plain, InlineRequests.Allowed)
            .Documented(
                "Operations",
                "Answers 200 once requests are served",
                "503 with Retry-After until the database is open; the text says how much of the log is replayed. Also when " +
                "writes are refused until somebody acts, and in a cluster while another server should get the requests: the text says why. For readiness " +
                "probes and load balancers.");
    }

    private static Task Healthy(HttpContext context) => RespondAsync(context, "TsdbServer is healthy.\n");

    private Task Ready(HttpContext context)
    {
        host.ThrowIfNotReady();
        return RespondAsync(context, "TsdbServer is ready.\n");
    }

    private static Task RespondAsync(HttpContext context, string text)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(text, context.RequestAborted);
    }
}
