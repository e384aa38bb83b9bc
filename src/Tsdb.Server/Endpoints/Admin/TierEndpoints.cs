using System.ComponentModel;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary>The status and the commands of this node's storage tier.</summary>
internal sealed class TierEndpoints(DatabaseHost host, TimeProvider time) : IEndpoint
{
    private const string HolderName = "holder";

    private static readonly TimeSpan HoldersTimeout = TimeSpan.FromSeconds(4);

    private TierWorker Tiering => host.Database.Storage.Tiering ?? throw new RequestException(
        StatusCodes.Status409Conflict, $"This server has no storage tier: start it with {TierSettings.Url.Option}.");

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/tier", StatusAsync)
            .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
            .Documented("Status", "Returns what this node keeps in the storage tier", "The holders are read from the store, and omitted if it fails.");
        routes.MapCommand("/api/v1/admin/tier/sync", SyncAsync).Documented(
            "Administration", "Tiers what is due now",
            "Flushes, compacts, uploads or adopts, and collects garbage on this node. Returns 503 if the store fails.");
        routes.MapCommand("/api/v1/admin/tier/forget", ForgetAsync).Documented(
            "Administration",
            "Drops the references of a data directory that is gone",
            "The blocks that no other holder lists are deleted from the tier after the grace period.",
            new DocumentedParameter(HolderName, "The id of the holder.") { IsRequired = true });
    }

    private async Task StatusAsync(HttpContext context)
    {
        TierWorker tiering = Tiering;
        TierStatus status = tiering.ReadStatus();
        (IReadOnlyList<StoredHolder> holders, string? error) = ([], status.LastError);
        using var timeout = new CancellationTokenSource(HoldersTimeout, time);
        try
        {
            holders = await StoredHolder.ReadAllAsync(tiering.Tier.Store, timeout.Token);
        }
        catch (Exception failure) when (failure is TsdbException or OperationCanceledException)
        {
            error ??= failure is TsdbException ? failure.Message : $"The storage tier did not respond within {HoldersTimeout.TotalSeconds} s.";
        }

        var response = new TierStatusResponse(
            tiering.Tier.Store.Address, status.LocalBytes, status.TieredBytes, status.TieredBlocks, status.PendingBlocks, status.CacheBytes,
            [.. holders.Select(Describe)], error);
        await Envelope.WriteAsync(context, response, AdminJson.Default.TierStatus);

        TierHolderInfo Describe(StoredHolder holder) => new(
            holder.Id.ToString(), holder.Content.Owner, holder.Content.Blocks.Count, new Rfc3339Time(holder.Written), holder.Id == tiering.Holder.State.Holder);
    }

    private async Task SyncAsync(HttpContext context)
    {
        TierWorker tiering = Tiering;
        await host.Database.CompactAsync(context.RequestAborted);
        await tiering.SyncAsync(context.RequestAborted);
    }

    private async Task ForgetAsync(HttpContext context)
    {
        string? name = (await RequestParameters.ReadAsync(context)).Find(HolderName);
        TierWorker tiering = Tiering;
        TierStore store = tiering.Tier.Store;
        HolderRevision[] revisions = BlockId.TryParse(name, out BlockId id) ? [.. (await HolderRevision.ListAsync(store, context.RequestAborted))[id]] : [];
        if (revisions is [])
        {
            throw new RequestException(StatusCodes.Status404NotFound, $"The storage tier has no holder \"{name}\". tsdb tier status lists them.");
        }

        await (id == tiering.Holder.State.Holder
            ? throw new RequestException(StatusCodes.Status409Conflict, $"{id} is the holder of this server, which needs its blocks.")
            : HolderRevision.DeleteAsync(store, revisions, context.RequestAborted));
    }
}

[Description("What a node keeps in the storage tier.")]
internal sealed record TierStatusResponse(
    string Url,
    [property: Description("The size of the local blocks, and of the indexes of the tiered ones.")] long LocalBytes,
    [property: Description("The size of this node's tiered blocks in the store.")] long TieredBytes,
    int TieredBlocks,
    [property: Description("Local blocks that are due.")] int PendingBlocks,
    long CacheBytes,
    [property: Description("The data directories that use the tier.")] TierHolderInfo[] Holders,
    [property: Description("Why tiering fails; null if it works.")][property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? LastError);

internal sealed record TierHolderInfo(
    string Id,
    [property: Description("The host and the data directory.")] string Owner,
    int Blocks,
    [property: Description("A running server renews its holder four times in a grace period.")] Rfc3339Time Written,
    [property: Description("True for the holder of this node.")] bool Self);
