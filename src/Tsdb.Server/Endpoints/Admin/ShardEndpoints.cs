using System.ComponentModel;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Sharding;
using Tsdb.Model.Placement;
using Tsdb.Server.Clustering;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/…</c>: plans the moves of virtual shards, and snapshots all shard groups.</summary>
internal sealed class ShardEndpoints(IClusterHost cluster) : IEndpoint
{
    private const string Progress = "Returns the plan at once. The moves run in the background, and /api/v1/status/cluster shows their progress.";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapAdmin("/api/v1/admin/cluster/rebalance", RebalanceAsync).Documented(
            "Administration",
            "Gives all shard groups equal shares",
            $"Replaces the plan by the one with the fewest moves. {Progress}",
            new DocumentedParameter("dry_run", "true only returns the plan."),
            new DocumentedParameter("accept_loss", "true continues without missing virtual shards, and deletes stray copies."));
        routes.MapAdmin("/api/v1/admin/cluster/move", MoveAsync).Documented(
            "Administration",
            "Moves virtual shards to a shard group",
            Progress,
            new DocumentedParameter("shards", "The virtual shards, such as 0-127,300.") { IsRequired = true },
            new DocumentedParameter("to", "The name of the shard group.") { IsRequired = true });
        routes.MapAdmin("/api/v1/admin/cluster/decommission", DecommissionAsync).Documented(
            "Administration",
            "Moves all virtual shards off a shard group",
            $"Also excludes the group from rebalancing. {Progress}",
            new DocumentedParameter("group", "The name of the shard group.") { IsRequired = true });
        routes.MapAdmin("/api/v1/admin/cluster/cancel", CancelAsync).Documented(
            "Administration", "Cancels the shard moves", "Drops the plan, and aborts the moves that are not committed.");
        routes.MapAdmin("/api/v1/admin/cluster/snapshot", SnapshotAsync).Documented(
            "Administration",
            "Creates a snapshot of each shard group",
            "Together they contain every write acknowledged before the request. Rejected while virtual shards are being moved.");
    }

    private async Task RebalanceAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        await PlanAsync(context, commands => commands.RebalanceAsync(parameters.Flag("dry_run"), parameters.Flag("accept_loss"), context.RequestAborted));
    }

    private async Task MoveAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string text = parameters.Text("shards");
        ShardSet shards = ShardSet.TryParse(text) ?? throw RequestException.InvalidParameter(
            "shards", $"expected numbers and ranges from 0 to {VirtualShard.Count - 1}, such as 0-127,300, got \"{text}\"");
        await PlanAsync(context, commands => commands.MoveAsync(shards, parameters.Text("to"), context.RequestAborted));
    }

    private async Task DecommissionAsync(HttpContext context)
    {
        string group = (await RequestParameters.ReadAsync(context)).Text("group");
        await PlanAsync(context, commands => commands.DecommissionAsync(group, context.RequestAborted));
    }

    private Task CancelAsync(HttpContext context) => PlanAsync(context, commands => commands.CancelMovesAsync(context.RequestAborted));

    private async Task PlanAsync(HttpContext context, Func<ClusterCommands, Task<MovePlan>> command)
    {
        MovePlan plan = await cluster.Admin.PlanAsync(command);
        var response = new MovePlanResponse(
            plan.MapVersion, [.. plan.Moves.Select(move => new PlannedMove(move.From, move.To, move.Shards.Count, move.Shards.ToString()))]);
        await Envelope.WriteAsync(context, response, AdminJson.Default.MovePlan);
    }

    private async Task SnapshotAsync(HttpContext context)
    {
        GroupSnapshot[] snapshots = await cluster.Admin.SnapshotClusterAsync(context.RequestAborted);
        var response = new ClusterSnapshot([.. snapshots.Select(one => new GroupSnapshotResponse(one.Group, one.Address, one.Path, one.Shards.ToString()))]);
        await Envelope.WriteAsync(context, response, AdminJson.Default.ClusterSnapshot);
    }
}

[Description("The virtual shards that have yet to move.")]
internal sealed record MovePlanResponse([property: Description("The version of the shard map that has this plan.")] long MapVersion, PlannedMove[] Moves);

internal sealed record PlannedMove(
    string From, string To,
    [property: Description("The number of virtual shards.")] int Shards,
    [property: Description("The virtual shards, such as 0-127,300.")] string Ranges);

[Description("One snapshot for each shard group that owns virtual shards.")]
internal sealed record ClusterSnapshot(GroupSnapshotResponse[] Groups);

internal sealed record GroupSnapshotResponse(
    string Group,
    [property: Description("The cluster address of the member that has the snapshot.")] string Address,
    [property: Description("Its directory on that member.")] string Path,
    [property: Description("Its virtual shards, such as 0-127,300.")] string Ranges);
