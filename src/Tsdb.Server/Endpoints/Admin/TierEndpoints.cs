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
using Tsdb.Model.Time;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Storage.Tiering;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary>The status and the commands of this node's storage tier.</summary>
internal sealed class TierEndpoints(DatabaseHost host, IClusterHost cluster, TimeProvider time) : IEndpoint
{
    private const string HolderName = "holder";
    private const string ConfirmName = "confirm";
    private const string ReleasedName = "released";
    private const string DryRunName = "dry_run";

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
            "The blocks that no other holder has are deleted after the grace period. Returns 409, with a list of them, for a live holder or without `confirm`.",
            new DocumentedParameter(HolderName, "The id of the holder, or `unaccounted` for the blocks that have none.") { IsRequired = true },
            new DocumentedParameter(ConfirmName, "`true` to proceed although blocks are released."));
        routes.MapAdmin("/api/v1/admin/tier/recover", RecoverAsync).Documented(
            "Administration",
            "Adopts tiered blocks that this node lacks",
            "Downloads their indexes. Samples that were deleted after a block was written can return. The recovery is complete if `errors` is empty.",
            new DocumentedParameter(HolderName, "A holder's id, or `unaccounted`; may be repeated. Default: the current and former holders of this node."),
            new DocumentedParameter(ReleasedName, "`true` to adopt replaced, expired and deleted blocks too."),
            new DocumentedParameter(DryRunName, "`true` to report without adopting."));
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
            error ??= holders.Select(holder => holder.Error?.Message).FirstOrDefault(message => message is not null);
        }
        catch (Exception failure) when (failure is TsdbException or OperationCanceledException)
        {
            error ??= failure is TsdbException ? failure.Message : $"The storage tier did not respond within {HoldersTimeout.TotalSeconds} s.";
        }

        var response = new TierStatusResponse(
            tiering.Tier.Store.Address, status.LocalBytes, status.TieredBytes, status.TieredBlocks, status.PendingBlocks, status.CacheBytes,
            [.. holders.Select(Describe)], error, status.ReleasedBlocks, status.UnaccountedBlocks, [.. status.Warnings]);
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

    private Task ForgetAsync(HttpContext context) => RunAsync(
        context, parameters => Tiering.ForgetAsync(parameters.Find(HolderName) ?? "", parameters.Flag(ConfirmName), context.RequestAborted));

    private Task RecoverAsync(HttpContext context) => RunAsync(context, async parameters =>
    {
        var request = new RecoveryRequest(parameters.All(HolderName))
        {
            IncludesReleased = parameters.Flag(ReleasedName),
            IsDryRun = parameters.Flag(DryRunName),
            Shards = cluster.OwnedShards,
        };
        RecoveryReport report = await Tiering.RecoverAsync(request, context.RequestAborted);
        IEnumerable<RecoveredBlock> blocks =
            from block in report.Adopted
            orderby block.Range.MinTimeNs
            select new RecoveredBlock(
                block.Tier!.Id.ToString(), TimeOf(block.Range.MinTimeNs), TimeOf(block.Range.MaxTimeNs), block.SampleCount, new(block.FilesId.Created));
        await Envelope.WriteAsync(context, new TierRecoveryResponse([.. blocks], [.. report.Notes], [.. report.Errors]), AdminJson.Default.TierRecovery);

        static Rfc3339Time TimeOf(long timestampNs) => new(Timestamps.ToDateTimeOffset(timestampNs));
    });

    private static async Task RunAsync(HttpContext context, Func<RequestParameters, Task> command)
    {
        try
        {
            await command(await RequestParameters.ReadAsync(context));
        }
        catch (TierCommandException rejection)
        {
            throw new RequestException(rejection.IsNotFound ? StatusCodes.Status404NotFound : StatusCodes.Status409Conflict, rejection.Message);
        }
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
    [property: Description("Why tiering fails; null if it works.")][property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? LastError,
    [property: Description("Blocks that this node has released, and that wait for their deletion.")] int ReleasedBlocks,
    [property: Description("Blocks that no data directory has or has released, as of the last garbage collection. They are kept.")] int UnaccountedBlocks,
    [property: Description("Where this node and the tier disagree, with remedies.")] string[] Warnings);

internal sealed record TierHolderInfo(
    string Id,
    [property: Description("The host and the data directory.")] string Owner,
    int Blocks,
    [property: Description("A running server renews its holder at least every 5 min.")] Rfc3339Time Written,
    [property: Description("True for the holder of this node.")] bool Self);

[Description("The result of a recovery from the storage tier.")]
internal sealed record TierRecoveryResponse(
    RecoveredBlock[] Blocks,
    [property: Description("What was skipped, and how to adopt it.")] string[] Notes,
    [property: Description("What could not be recovered.")] string[] Errors);

internal sealed record RecoveredBlock(
    [property: Description("Its id in the tier.")] string Id,
    Rfc3339Time Start,
    Rfc3339Time End,
    long Samples,
    [property: Description("When it was written. Later deletions of its samples are unknown, unless this node still has their tombstones.")]
    Rfc3339Time Written);
