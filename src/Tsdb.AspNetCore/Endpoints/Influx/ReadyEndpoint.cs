using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Diagnostics;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary><c>GET /ready</c>: InfluxDB's readiness document. Returns 503 whenever <c>/-/ready</c> does.</summary>
internal sealed class ReadyEndpoint(IDatabaseHost host, TimeProvider time) : IEndpoint
{
    private readonly DateTimeOffset _start = Process.GetCurrentProcess().StartTime.ToUniversalTime();

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/ready", HandleAsync)
        .WithMetadata(RoutePolicy.Public, InfluxErrorForm.V2)
        .Documented("Influx", "Returns the readiness of the server", "InfluxDB's readiness document, with the uptime. Returns 503 whenever /-/ready does.");

    private async Task HandleAsync(HttpContext context)
    {
        await host.WaitForOpeningAsync();
        host.ThrowIfNotReady();
        TimeSpan up = time.GetUtcNow() - _start;
        var readiness = new Readiness("ready", new Rfc3339Time(_start, Decimals: 3), $"{(long)up.TotalHours}h{up.Minutes}m{up.Seconds}s");
        await JsonOutput.RespondAsync(context, readiness, InfluxJson.Default.Readiness);
    }
}

[Description("The start time and uptime of the server.")]
internal sealed record Readiness([property: AllowedValues("ready")] string Status, Rfc3339Time Started, string Up);
