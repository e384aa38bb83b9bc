using System.ComponentModel;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Nodes;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;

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
            "Lists the nodes of the cluster",
            "In a cluster with automatic failover, all members. For a standby and its primary, the nodes contacted since startup; these have no number, " +
            "role, zone or shard counts. Everything that was on the primary's disk at completeThrough is also on the node.");

    // Routing reads the attributes of the handler. Those of an async method reference all its types, which would load Tsdb.Cluster into every server.
    private Task HandleAsync(HttpContext context) => RespondAsync(context);

    private async Task RespondAsync(HttpContext context)
    {
        ClusterStatus? status = await cluster.Admin.ReadStatusAsync(context.RequestAborted);
        ClusterStatusResponse response = status is null
            ? new(null, null, null, [.. cluster.Admin.ListKnownNodes().Select(node => Describe(node, null))])
            : new(status.MapVersion, status.HasMajority, status.Missing, [.. status.Members.Select(member => Describe(member.Node, member))]);
        await Envelope.WriteAsync(context, response, StatusJson.Default.ClusterStatus);
    }

    private static ClusterNodeStatus Describe(NodeStatus node, MemberStatus? member) => new(
        member?.Number, member?.Role, NullIfEmpty(member?.Zone), member?.Leads, member?.Copies, member?.CopiesInSync,
        member is { IsDrained: true } ? true : null,
        node.ClusterAddress, NullIfEmpty(node.ClientAddress), NullIfEmpty(node.Id), NullIfEmpty(node.Version),
        NullIfEmpty(node.Task), NullIfEmpty(node.Follows), NullIfEmpty(node.Trouble),
        node.Heard is { } heard ? new UnixTime(heard) : null,
        node is { Heard: not null, CompleteThrough: { } through } ? new UnixTime(through) : null,
        node.Heard is null ? null : (long)node.ClockAhead.TotalMilliseconds);

    private static string? NullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;
}

[Description("The nodes of the cluster, this node first.")]
internal sealed record ClusterStatusResponse(
    long? MapVersion,
    [property: Description("True if a quorum of voters responds.")] bool? HasMajority,
    [property: Description("The problems of the cluster, as sentences.")] IReadOnlyList<string>? Missing,
    ClusterNodeStatus[] Nodes);

[Description("A node, as seen by the node that responds.")]
internal sealed record ClusterNodeStatus(
    int? Number, string? Role, string? Zone,
    [property: Description("The number of virtual shards for which it is the primary.")] int? Leads,
    [property: Description("The number of virtual shards that it stores.")] int? Copies,
    int? CopiesInSync, bool? IsDrained, string ClusterAddress, string? ClientAddress, string? Id, string? Version,
    [property: Description("Its current activity.")] string? Task,
    [property: Description("The node that it replicates from.")] string? Follows,
    [property: Description("Why it is unreachable.")] string? Trouble,
    UnixTime? LastHeard, UnixTime? CompleteThrough, long? ClockAheadMs);
