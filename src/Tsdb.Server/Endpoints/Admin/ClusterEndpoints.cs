using System.ComponentModel;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Membership;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/…</c>: changes the members, the primary and the settings of a cluster.</summary>
internal sealed class ClusterEndpoints(IClusterHost cluster, DatabaseHost host) : IEndpoint
{
    private const string AcceptLoss = "accept_loss";
    private const string IfSafe = "if_safe";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        var member = new DocumentedParameter("member", "The member's cluster address, such as first:9202.");
        routes.MapAdmin("/api/v1/admin/cluster/token", CreateTokenAsync).Documented(
            "Administration", "Creates a join token", "The token (--cluster-token) admits one node to this cluster, and expires after 1 h.");
        routes.MapAdmin("/api/v1/admin/cluster/promote", PromoteAsync).Documented(
            "Administration",
            "Promotes a standby",
            "Use it after the primary has failed; rejected while the primary responds. Writes to the primary between completeThrough and at may be lost.");
        routes.MapCommand("/api/v1/admin/cluster/drain", context => ChangeAsync(context, leaves: false)).Documented(
            "Administration",
            "Drains a member",
            "Use it before a planned stop: the member (default: this node) is not the primary, and not ready, until it restarts.",
            member,
            new DocumentedParameter(IfSafe, "true responds with 409 while the quorum or the minimum of in-sync nodes needs the member."));
        routes.MapCommand("/api/v1/admin/cluster/remove", context => ChangeAsync(context, leaves: true)).Documented(
            "Administration",
            "Removes a member",
            "Removal is permanent: the node cannot rejoin with its data directory.",
            member with { IsRequired = true },
            new DocumentedParameter(AcceptLoss, "true removes even the last member of a shard group, whose virtual shards then have no owner."));
        routes.MapCommand("/api/v1/admin/cluster/leave", context => cluster.Admin.LeaveAsync(context.RequestAborted)).Documented(
            "Administration", "Leaves the cluster", "This node restarts as a single server and keeps its data. Rejected while the other members need it.");
        routes.MapAdmin("/api/v1/admin/cluster/set", SetAsync).Documented(
            "Administration",
            "Changes cluster-wide settings",
            "A change, for example of the retention, takes effect on each node when it restarts. Returns all cluster-wide settings.",
            new DocumentedParameter("setting", "NAME=VALUE, such as retention=30d. Repeat a name to set a list; the value none empties a list. Optional.")
            {
                IsRepeatable = true,
            });
        routes.MapAdmin("/api/v1/admin/cluster/recover", RecoverAsync).Documented(
            "Administration",
            "Forces this node to be the primary",
            "For a cluster that has permanently lost its quorum or all in-sync replicas.",
            new DocumentedParameter(AcceptLoss, "true runs the recovery. Without it the response only describes it."));
    }

    private Task CreateTokenAsync(HttpContext context) =>
        Envelope.WriteAsync(context, new JoinTokenResponse(cluster.Admin.CreateToken()), AdminJson.Default.JoinToken);

    private async Task PromoteAsync(HttpContext context)
    {
        Promotion promotion = await cluster.Admin.PromoteAsync(context.RequestAborted);
        var response = new PromotionResponse(
            promotion.Followed, promotion.CompleteThrough is { } through ? new(through, Decimals: 3) : null, new(promotion.At, Decimals: 3));
        await Envelope.WriteAsync(context, response, AdminJson.Default.Promotion);
    }

    private async Task ChangeAsync(HttpContext context, bool leaves)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string? member = parameters.Find("member");
        if (leaves && member is null)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "missing required parameter \"member\"");
        }

        await (!leaves && parameters.Flag(IfSafe)
            ? cluster.Admin.DrainIfSafeAsync(member, context.RequestAborted)
            : cluster.Admin.ChangeAsync(member, leaves, parameters.Flag(AcceptLoss), context.RequestAborted));
    }

    private async Task RecoverAsync(HttpContext context)
    {
        bool acceptsLoss = (await RequestParameters.ReadAsync(context)).Find(AcceptLoss) switch
        {
            null or "false" => false,
            "true" => true,
            var other => throw new RequestException(StatusCodes.Status400BadRequest, $"invalid parameter \"{AcceptLoss}\": \"{other}\" is not true or false"),
        };
        RecoveryPlan plan = await cluster.Admin.RecoverAsync(acceptsLoss, context.RequestAborted);
        await Envelope.WriteAsync(context, new RecoveryResponse(acceptsLoss, plan.MayLose, plan.Removed), AdminJson.Default.Recovery);
    }

    private async Task SetAsync(HttpContext context)
    {
        IReadOnlyList<string> texts = (await RequestParameters.ReadAsync(context)).All("setting");
        IReadOnlyList<(string Key, IReadOnlyList<string> Values)> settings = await cluster.ChangeSettingsAsync(Read(texts), [], context.RequestAborted);
        ClusterStatus? status = await cluster.Admin.ReadStatusAsync(context.RequestAborted);
        var response = new SharedSettingsResponse(
            settings.Where(setting => SharedSettings.All.Any(known => known.Key == setting.Key)).ToDictionary(), status?.PendingRestarts ?? []);
        await Envelope.WriteAsync(context, response, AdminJson.Default.SharedSettings);
    }

    private (string Key, IReadOnlyList<string> Values)[] Read(IReadOnlyList<string> texts)
    {
        try
        {
            (string Key, IReadOnlyList<string> Values)[] changed =
            [
                .. from text in texts
                   let end = text.IndexOf('=', StringComparison.Ordinal)
                   let name = end > 0 ? text[..end] : throw new SettingException($"\"{text}\" is not NAME=VALUE, such as retention=30d.")
                   group text[(end + 1)..] by SharedSettings.Find(name).Key into setting
                   select (setting.Key, (IReadOnlyList<string>)[.. setting]),
            ];
            SharedSettings.Adopt(cluster.Options, changed); // validates the values
            return changed.Any(SharedSettings.MeansNoTier) && host.IsReady && host.Database.Storage.Tiering?.ReadStatus().TieredBlocks is > 0 and int blocks
                ? throw new SettingException(
                    $"This node has {blocks} blocks in the storage tier. Set tier-after=forever, restart the nodes, and wait until none has a tiered block.")
                : changed;
        }
        catch (SettingException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, error.Message);
        }
    }
}

[Description("A join token.")]
internal sealed record JoinTokenResponse(string Token);

[Description("The former primary, and the time up to which its writes were replicated.")]
internal sealed record PromotionResponse(string Followed, Rfc3339Time? CompleteThrough, Rfc3339Time At);

[Description("The plan or the result of a forced recovery.")]
internal sealed record RecoveryResponse(
    bool Recovered,
    [property: Description("Which acknowledged writes may be lost.")] string MayLose,
    [property: Description("The members that are removed because there is no quorum.")] IReadOnlyList<string> Removed);

[Description("The cluster-wide settings.")]
internal sealed record SharedSettingsResponse(
    Dictionary<string, IReadOnlyList<string>> Settings,
    [property: Description("The members that must restart to apply them, as sentences.")] IReadOnlyList<string> PendingRestarts);
