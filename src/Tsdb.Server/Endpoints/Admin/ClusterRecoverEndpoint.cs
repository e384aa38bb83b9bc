using System.Text.Json.Nodes;
using Tsdb.Cluster.Membership;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/recover</c>: forced recovery on a surviving node.</summary>
internal sealed class ClusterRecoverEndpoint(IClusterHost cluster) : IEndpoint
{
    private const string AcceptLoss = "accept_loss";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/admin/cluster/recover", HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Forces this node to be the primary",
            "For a cluster that has lost its quorum or all in-sync replicas permanently. mayLose states which acknowledged writes may be lost, and removed " +
            "lists the members that are removed because there is no quorum.",
            new DocumentedParameter(AcceptLoss, "true runs the recovery. Without it the response only describes it."));

    // Routing reads the attributes of the handler. Those of an async method reference all its types, which would load Tsdb.Cluster into every server.
    private Task HandleAsync(HttpContext context) => RecoverAsync(context);

    private async Task RecoverAsync(HttpContext context)
    {
        bool acceptsLoss = (await RequestParameters.ReadAsync(context)).Find(AcceptLoss) switch
        {
            null or "false" => false,
            "true" => true,
            var other => throw new RequestException(StatusCodes.Status400BadRequest, $"invalid parameter \"{AcceptLoss}\": \"{other}\" is not true or false"),
        };
        RecoveryPlan plan = await cluster.Admin.RecoverAsync(acceptsLoss, context.RequestAborted);
        await Envelope.WriteAsync(context, new JsonObject
        {
            ["recovered"] = acceptsLoss,
            ["mayLose"] = plan.MayLose,
            ["removed"] = new JsonArray([.. plan.Removed.Select(address => JsonValue.Create(address))]),
        });
    }
}
