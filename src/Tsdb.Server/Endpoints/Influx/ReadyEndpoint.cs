using System.Diagnostics;
using System.Globalization;
using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary><c>GET /ready</c>: InfluxDB's readiness document. Returns 503 whenever <c>/-/ready</c> does.</summary>
internal sealed class ReadyEndpoint(DatabaseHost host, TimeProvider time) : IEndpoint
{
    private readonly DateTimeOffset _start = Process.GetCurrentProcess().StartTime.ToUniversalTime();

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/ready", HandleAsync)
        .WithMetadata(RoutePolicy.Public, InfluxErrorForm.V2)
        .Documented("Influx", "Says that the database takes requests", "InfluxDB's document, with the time since the start; 503 whenever /-/ready is.");

    private Task HandleAsync(HttpContext context)
    {
        host.ThrowIfNotReady();
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        output.Raw("{\"status\":\"ready\",\"started\":"u8);
        output.Text(_start.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
        output.Raw(",\"up\":"u8);
        TimeSpan up = time.GetUtcNow() - _start;
        output.Text(string.Create(CultureInfo.InvariantCulture, $"{(long)up.TotalHours}h{up.Minutes}m{up.Seconds}s"));
        output.Raw("}\n"u8);
        return output.EndAsync(context.RequestAborted).AsTask();
    }
}
