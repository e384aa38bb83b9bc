using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary><c>/api/v1/status/storage</c>: this node's blocks and WAL.</summary>
internal sealed class StorageStatusEndpoint(IDatabaseHost host, IClusterView cluster, EndpointOptions options, IFileSystem files) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/storage", HandleAsync)
        .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
        .Documented("Status", "Returns this node's disk usage", $"Lists the {DataDirectorySurvey.MaxBlocks} most recently created blocks.");

    private Task HandleAsync(HttpContext context)
    {
        string? outage = cluster.HasSamples ? host.Database.Outage?.Message : null;
        DataDirectorySurvey survey = DataDirectorySurvey.Of(files, new DataDirectory(options.DataDirectory));
        var status = new StorageStatus(
            [.. survey.Blocks.Select(Describe)], survey.BlockCount, survey.BlocksBeingWritten, survey.WalBytes, survey.FreeBytes, outage,
            cluster.HasSamples ? host.Database.Storage.Tiering?.ReadStatus() : null);
        return Envelope.WriteAsync(context, status, DatabaseStatusJson.Default.Storage);
    }

    private static BlockStatus Describe(BlockMeta block) => new(
        block.Id.ToString(), block.Level, Timestamps.ToMilliseconds(block.Range.MinTimeNs), Timestamps.ToMilliseconds(block.Range.MaxTimeNs),
        block.SeriesCount, block.SampleCount, block.SizeBytes, Timestamps.ToMilliseconds(block.RollupNs), block.Tier is not null);
}

[Description("The blocks and the WAL of a node.")]
internal sealed record StorageStatus(
    BlockStatus[] Blocks, int BlockCount, int BlocksBeingWritten,
    [property: Description("The size of the WAL.")] long LogBytes,
    long? FreeBytes,
    [property: Description("Why writes are rejected.")] string? Outage,
    [property: Description("The storage tier, if there is one; see /api/v1/status/tier.")] TierStatus? Tier);

internal sealed record BlockStatus(
    string Id,
    [property: Description("0 after a flush, and 1 more for each compaction.")] long Level,
    [property: Description("Unix milliseconds.")] long MinTime,
    long MaxTime, long Series, long Samples, long Bytes,
    [property: Description("The interval of a rollup block.")] long RollupMs,
    [property: Description("True if its chunks are in the storage tier.")] bool Tiered);
