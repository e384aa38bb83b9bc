using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;

namespace Tsdb.AspNetCore.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tsdb</c>: the TSDB admin API of Prometheus, and manual compaction.</summary>
internal sealed class DatabaseEndpoints(IDatabaseHost host, IClusterView cluster) : IEndpoint
{
    private static readonly string[] PostAndPut = [HttpMethods.Post, HttpMethods.Put];

    // These routes lose nothing by covering all databases, and a script sends the parameters of its other requests.
    private static readonly AcceptedParameters AnyDatabase = DatabaseScope.Accepted;

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapCommand("/api/v1/admin/tsdb/compact", context => host.Database.CompactAsync(context.RequestAborted)).Documented(
            "Administration", "Flushes and compacts everything now", "Returns 204 when the head is flushed and no compaction is pending.")
            .WithMetadata(AnyDatabase);
        routes.MapAdmin("/api/v1/admin/tsdb/snapshot", SnapshotAsync, PostAndPut).WithMetadata(AnyDatabase).Documented(
            "Administration",
            "Creates a snapshot",
            "The snapshot contains every write acknowledged before the request, can be opened as a data directory, and shares its files with the original.",
            new DocumentedParameter("skip_head", "true to omit the samples that are not in a block yet."),
            new DocumentedParameter("transfer", "true, as tsdb backup sends it, to have the snapshot deleted after 30 s, once its file LOCK is not locked."));
        routes.MapCommand("/api/v1/admin/tsdb/delete_series", DeleteAsync, PostAndPut, RoutePolicy.TenantDeletion).Documented(
            "Administration",
            "Deletes samples",
            "Deletes the samples in the time range from the series that match any selector. Returns 204 when the deletion is durable. Samples written " +
            "later are kept, even at the same timestamps. A request with an unknown, empty or repeated parameter deletes nothing.",
            DocumentedParameters.Match with { IsRequired = true },
            DocumentedParameters.Start,
            DocumentedParameters.End,
            new DocumentedParameter("db", "The only database to delete from. Default: all."));
        routes.MapCommand("/api/v1/admin/tsdb/clean_tombstones", context => host.Database.ReclaimAsync(context.RequestAborted), PostAndPut).Documented(
            "Administration", "Reclaims the disk space of deleted samples", "Returns 204 when no block contains deleted samples.")
            .WithMetadata(AnyDatabase);
    }

    private async Task SnapshotAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        (TimeSeriesDatabase database, bool withHead) = (host.Database, !parameters.Flag("skip_head"));
        bool isForTransfer = parameters.Flag("transfer");
        string directory = await (cluster.IsSharded
            ? cluster.SnapshotNodeAsync(withHead, isForTransfer, context.RequestAborted)
            : database.Storage.SnapshotAsync(withHead, isForTransfer, context.RequestAborted));
        if (isForTransfer)
        {
            database.Storage.Transfers.HandOver(directory);
        }

        await Envelope.WriteAsync(context, new Snapshot(Path.GetFileName(directory)), SnapshotJson.Default.Snapshot);
    }

    private async Task DeleteAsync(HttpContext context)
    {
        TimeSeriesDatabase database = host.For(context);
        var request = DeletionRequest.Read(await RequestParameters.ReadAsync(context), database.Open, context.RequestAborted);
        await database.DeleteAsync(request.Selectors, request.Range, context.RequestAborted);
    }
}

[Description("The name of the snapshot's directory under snapshots/ in the data directory.")]
internal sealed record Snapshot(string Name);
