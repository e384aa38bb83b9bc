using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Server.Clustering;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/cluster</c>: the nodes of the cluster and any problems.</summary>
internal sealed class ClusterStatusEndpoint(IClusterHost cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/cluster", HandleAsync)
        .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Lists the nodes, shard groups and moves of the cluster",
            "In a cluster with automatic failover, all members. For a standby and its primary, the nodes contacted since startup; these have no number, " +
            "role, zone or shard counts. Everything that was on the primary's disk at completeThrough is also on the node.");

    // Routing reads the attributes of the handler. Those of an async method reference all its types, which would load Tsdb.Cluster into every server.
    private Task HandleAsync(HttpContext context) => RespondAsync(context);

    private async Task RespondAsync(HttpContext context)
    {
        ClusterStatus? status = await cluster.Admin.ReadStatusAsync(context.RequestAborted);
        ClusterStatusResponse response = status is null
            ? new(null, null, null, [.. cluster.Admin.ListKnownNodes().Select(node => Describe(node, null))])
            : new(status.MapVersion, status.HasMajority, status.Missing, [.. status.Members.Select(member => Describe(member.Node, member))])
            {
                Risks = [.. status.Risks.Select(point => point.ToString())],
                PendingRestarts = status.PendingRestarts,
                Voters = [.. status.Map.Voters.Select(voter => voter.Address)],
                Groups = [.. status.Map.Views.Select(Describe)],
                Moves = [.. ListMoves(status)],
                CanceledVersion = status.Map.CanceledVersion > 0 ? status.Map.CanceledVersion : null,
            };
        await Envelope.WriteAsync(context, response, StatusJson.Default.ClusterStatus);
    }

    private static ShardGroupStatus Describe(GroupView group) =>
        new(group.Name, group.Primary!.Address, group.Owned.Count, group.Owned.ToString(), group.Group.IsDecommissioned ? true : null);

    private static IEnumerable<ShardMoveStatus> ListMoves(ClusterStatus status)
    {
        ShardMap map = status.Map;
        foreach (ShardMove move in map.Moves)
        {
            string phase = move.Gathers ? "gathering" : move.Phase.ToString().ToLowerInvariant();
            yield return Of(move.From, move.To, move.Shards, phase, status.Progress.GetValueOrDefault(move.Id));
        }

        foreach ((GroupNumber from, GroupNumber to, ShardSet planned) in map.ListPlanned())
        {
            if (planned.Except(map.ShardsOf(move => move is { IsActive: true, Gathers: false })) is { Count: > 0 } waiting)
            {
                yield return Of(from, to, waiting, "planned", progress: null);
            }
        }

        ShardMoveStatus Of(GroupNumber from, GroupNumber to, ShardSet shards, string phase, MoveProgress? progress) =>
            new(map.ViewOf(from).Name, map.ViewOf(to).Name, shards.Count, shards.ToString(), phase, progress?.Bytes ?? 0, NullIfEmpty(progress?.Error));
    }

    private static ClusterNodeStatus Describe(NodeStatus node, MemberStatus? member) => new(
        member?.Number, member?.Role, member?.Group, member is { Group: not null } ? member.IsInSync && node.TierError is null : null,
        NullIfEmpty(member?.Zone), member?.Leads, member?.Copies, member?.CopiesInSync,
        member is { IsDrained: true } ? true : null,
        node.ClusterAddress, NullIfEmpty(node.ClientAddress), NullIfEmpty(node.Id), NullIfEmpty(node.Version),
        NullIfEmpty(node.Task), NullIfEmpty(node.Follows), NullIfEmpty(node.Trouble), node.TierError,
        node.Heard is { } heard ? new UnixTime(heard) : null,
        node is { Heard: not null, CompleteThrough: { } through } ? new UnixTime(through) : null,
        node.Heard is null ? null : (long)node.ClockAhead.TotalMilliseconds,
        member is { PendingSettings.Count: > 0 } ? member.PendingSettings : null);

    private static string? NullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;
}

[Description("The nodes of the cluster, this node first.")]
internal sealed record ClusterStatusResponse(
    long? MapVersion,
    [property: Description("True if a quorum of voters responds.")] bool? HasMajority,
    [property: Description("The problems of the cluster, as sentences.")] IReadOnlyList<string>? Missing,
    ClusterNodeStatus[] Nodes)
{
    [Description("The zones and shard groups whose loss would cost the quorum or a shard, as sentences.")]
    public string[]? Risks { get; init; }

    [Description("The members that must restart to apply changed cluster-wide settings, as sentences.")]
    public IReadOnlyList<string>? PendingRestarts { get; init; }

    [Description("The cluster addresses of the Raft voters.")]
    public string[]? Voters { get; init; }

    public ShardGroupStatus[]? Groups { get; init; }

    [Description("The moves that are under way, and then those that are planned. Empty when the cluster has settled.")]
    public ShardMoveStatus[]? Moves { get; init; }

    [Description("The version of the last shard map that canceled a plan.")]
    public long? CanceledVersion { get; init; }
}

[Description("A shard group: up to 3 data nodes that store the same virtual shards.")]
internal sealed record ShardGroupStatus(
    string Name,
    [property: Description("The cluster address of its primary.")] string Primary,
    [property: Description("The number of virtual shards that it owns.")] int Shards,
    [property: Description("Those virtual shards, such as 0-127,300.")] string Ranges,
    bool? IsDecommissioned);

[Description("A move of virtual shards between two shard groups.")]
internal sealed record ShardMoveStatus(
    [property: Description("Empty for the cleanup of a restored or recovered group.")] string From,
    string To,
    [property: Description("The number of virtual shards.")] int Shards,
    [property: Description("The virtual shards, such as 0-127,300.")] string Ranges,
    [property: Description("planned, copying, following, fenced, committed, aborted or gathering.")] string Phase,
    [property: Description("The bytes that the destination has received.")] long Bytes,
    [property: Description("Why it is being retried.")] string? Error);

[Description("A node, as seen by the node that responds.")]
internal sealed record ClusterNodeStatus(
    int? Number, string? Role,
    [property: Description("The shard group of a data node.")] string? Group,
    [property: Description("True if a data node is reachable, and can read every write that its group has acknowledged.")] bool? IsInSync,
    string? Zone,
    [property: Description("The number of virtual shards for which it is the primary.")] int? Leads,
    [property: Description("The number of virtual shards that it stores.")] int? Copies,
    int? CopiesInSync, bool? IsDrained, string ClusterAddress, string? ClientAddress, string? Id, string? Version,
    [property: Description("Its current activity.")] string? Task,
    [property: Description("The node that it replicates from.")] string? Follows,
    [property: Description("Why it is unreachable.")] string? Trouble,
    [property: Description("Why it cannot read some of its tiered samples.")] string? TierError,
    UnixTime? LastHeard, UnixTime? CompleteThrough, long? ClockAheadMs,
    [property: Description("The changed cluster-wide settings that it applies at its next start.")] IReadOnlyList<string>? PendingSettings);
