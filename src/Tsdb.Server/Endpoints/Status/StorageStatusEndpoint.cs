using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/storage</c>: this node's blocks and WAL.</summary>
internal sealed class StorageStatusEndpoint(DatabaseHost host, IClusterHost cluster, ServerOptions options, IFileSystem files) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/storage", HandleAsync)
        .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Tells what lies on this server's disk",
            $"The {DataDirectorySurvey.MaxBlocks} blocks created last, with their times in milliseconds and level: 0 after a flush, 1 more per compaction. " +
            "Besides, how many blocks there are and are being written, the bytes of the log and those free, and as outage why writes are refused.");

    private Task HandleAsync(HttpContext context)
    {
        string? outage = cluster.HasSamples ? host.Database.Outage?.Message : null;
        DataDirectorySurvey survey = DataDirectorySurvey.Of(files, new DataDirectory(options.DataDirectory));
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"blocks\":["u8);
        foreach ((int i, BlockMeta block) in survey.Blocks.Index())
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            Write(output, block);
        }

        Write(output, "],\"blockCount\":"u8, survey.BlockCount);
        Write(output, ",\"blocksBeingWritten\":"u8, survey.BlocksBeingWritten);
        Write(output, ",\"logBytes\":"u8, survey.WalBytes);
        if (survey.FreeBytes is { } freeBytes)
        {
            Write(output, ",\"freeBytes\":"u8, freeBytes);
        }

        if (outage is not null)
        {
            output.Raw(",\"outage\":"u8);
            output.Text(outage);
        }

        output.Raw("}"u8);
        return Envelope.EndAsync(context, output, [], []);
    }

    private static void Write(JsonOutput output, BlockMeta block)
    {
        output.Raw("{\"id\":"u8);
        output.Text(block.Id.ToString());
        Write(output, ",\"level\":"u8, block.Level);
        Write(output, ",\"minTime\":"u8, Timestamps.ToMilliseconds(block.Range.MinTimeNs));
        Write(output, ",\"maxTime\":"u8, Timestamps.ToMilliseconds(block.Range.MaxTimeNs));
        Write(output, ",\"series\":"u8, block.SeriesCount);
        Write(output, ",\"samples\":"u8, block.SampleCount);
        Write(output, ",\"bytes\":"u8, block.SizeBytes);
        Write(output, ",\"rollupMs\":"u8, Timestamps.ToMilliseconds(block.RollupNs));
        output.Raw("}"u8);
    }

    private static void Write(JsonOutput output, ReadOnlySpan<byte> name, long value)
    {
        output.Raw(name);
        output.Integer(value);
    }
}
