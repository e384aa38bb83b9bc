using System.Globalization;
using Tsdb.Cluster.Following;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/promote</c>: promotes a standby after its primary has failed.</summary>
internal sealed class ClusterPromoteEndpoint(IClusterHost cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/admin/cluster/promote", HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Lets a standby take writes",
            "For when the server it follows is dead; refused while that one answers. What was written there between completeThrough and at may be missing.");

    // Routing reads the attributes of the handler. Those of an async method reference all its types, which would load Tsdb.Cluster into every server.
    private Task HandleAsync(HttpContext context) => PromoteAsync(context);

    private async Task PromoteAsync(HttpContext context)
    {
        Promotion promotion = await cluster.Admin.PromoteAsync(context.RequestAborted);
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"followed\":"u8);
        output.Text(promotion.Followed);
        if (promotion.CompleteThrough is { } completeThrough)
        {
            output.Raw(",\"completeThrough\":"u8);
            output.Text(TextOf(completeThrough));
        }

        output.Raw(",\"at\":"u8);
        output.Text(TextOf(promotion.At));
        output.Raw("}"u8);
        await Envelope.EndAsync(context, output, [], []);
    }

    private static string TextOf(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
