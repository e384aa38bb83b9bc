using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/token</c>: creates a join token.</summary>
internal sealed class ClusterTokenEndpoint(IClusterHost cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/admin/cluster/token", HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Makes a token for a new node",
            "With it (--cluster-token) one server can join this one's cluster within an hour.");

    private Task HandleAsync(HttpContext context)
    {
        string token = cluster.Admin.CreateToken();
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"token\":"u8);
        output.Text(token);
        output.Raw("}"u8);
        return Envelope.EndAsync(context, output, [], []);
    }
}
