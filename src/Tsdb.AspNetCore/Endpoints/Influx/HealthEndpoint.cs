using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Nodes;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary><c>GET /health</c>: InfluxDB's health document; 503 and <c>fail</c> until the database is open.</summary>
/// <remarks>InfluxDB deployments use it as a liveness probe, so the state of the cluster does not fail it: a restart would not restore a quorum.</remarks>
internal sealed class HealthEndpoint(IDatabaseHost host, IClusterView cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/health", HandleAsync)
        .WithMetadata(RoutePolicy.Public)
        .Documented(
            "Influx",
            "Returns the health of the database",
            "InfluxDB's health document: status is pass, or fail (503) until the database is open. A cluster node that is not ready passes, with the " +
            "reason as message: load balancers should use /ready.");

    private Task HandleAsync(HttpContext context)
    {
        string? unhealthyReason = !cluster.HasSamples ? null : host.IsReady ? host.Database.Outage?.Message : "the database is being opened";
        bool isReady = unhealthyReason is null;
        context.Response.StatusCode = isReady ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        if (!isReady)
        {
            context.Response.Headers.RetryAfter = "1";
        }

        string message = unhealthyReason ?? cluster.UnreadyReason ?? "ready for queries and writes";
        var health = new Health("tsdb", message, isReady ? "pass" : "fail", [], ProductVersion.Text, ProductVersion.Revision);
        return JsonOutput.RespondAsync(context, health, InfluxJson.Default.Health, newline: false);
    }
}

[Description("Whether the server accepts queries and writes.")]
internal sealed record Health(
    string Name, string Message, [property: AllowedValues("pass", "fail")] string Status, JsonObject[] Checks, string Version, string Commit);
