using System.ComponentModel;
using System.Globalization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Time;
using Tsdb.Storage;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary><c>/api/v1/status/tsdb</c>: head cardinality, and the memory use of open blocks.</summary>
internal sealed class CardinalityEndpoint(IDatabaseHost host, IAccessPolicy access, QueryGate gate) : IEndpoint
{
    private const int DefaultLimit = 10;
    private const int MaxLimit = 10_000; // as in Prometheus

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/tsdb", HandleAsync)
        .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Returns cardinality statistics",
            "The number of series in the head, and the metric names, labels and label pairs (as name=value) with the most series. blockStats has the size " +
            "of the memory-mapped block indexes, which are resident only where they are read, and the other memory that open blocks use.",
            new DocumentedParameter("limit", $"The maximum number of entries per list, 1 to {MaxLimit}. Default: {DefaultLimit}."));

    private async Task HandleAsync(HttpContext context)
    {
        int limit = Limit(await RequestParameters.ReadAsync(context));
        TimeSeriesDatabase database = host.For(context);
        await gate.RunAsync(
            QueryDescription.Of(context),
            running => database.ReadCardinality(limit, running.Stop),
            (found, running) => RespondAsync(context, found, access.CanReadServerStatus(context) ? host.Database.Statistics : null, running.Stop),
            timeout: null,
            context.RequestAborted);
    }

    private static Task RespondAsync(HttpContext context, SeriesCardinality found, StorageStatistics? blocks, CancellationToken stop)
    {
        // Like Prometheus, report the extreme timestamps if there are no samples.
        (long minTime, long maxTime) = found.MaxTimeNs < found.MinTimeNs
            ? (long.MaxValue, long.MinValue)
            : (Timestamps.ToMilliseconds(found.MinTimeNs), Timestamps.ToMilliseconds(found.MaxTimeNs));
        var cardinality = new Cardinality(
            new HeadStats(found.SeriesCount, found.LabelPairCount, found.ChunkCount, minTime, maxTime),
            Counts(found.SeriesByMetricName),
            Counts(found.ValuesByLabelName),
            Counts(found.BytesByLabelName),
            Counts(found.SeriesByLabelPair),
            blocks is { } open ? new BlockStats(open.Blocks, open.BlockIndexBytes, open.BlockMemoryBytes) : null);
        return Envelope.WriteAsync(context, cardinality, DatabaseStatusJson.Default.Cardinality, stop: stop);
    }

    private static int Limit(RequestParameters parameters)
    {
        if (parameters.Find("limit") is not { } text)
        {
            return DefaultLimit;
        }

        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int limit) || limit < 1)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "limit must be a positive number");
        }

        return limit <= MaxLimit ? limit : throw new RequestException(StatusCodes.Status400BadRequest, $"limit must not exceed {MaxLimit}");
    }

    private static NameCount[] Counts(IReadOnlyList<NamedCount> counts) => [.. counts.Select(count => new NameCount(count.Name, count.Count))];
}

[Description("Cardinality statistics of the head.")]
internal sealed record Cardinality(
    HeadStats HeadStats, NameCount[] SeriesCountByMetricName, NameCount[] LabelValueCountByLabelName, NameCount[] MemoryInBytesByLabelName,
    NameCount[] SeriesCountByLabelValuePair, BlockStats? BlockStats);

internal sealed record HeadStats(long NumSeries, long NumLabelPairs, long ChunkCount, [property: Description("Unix milliseconds.")] long MinTime, long MaxTime);

internal sealed record NameCount(string Name, long Value);

[Description("Only for callers with access to all tenants, because tenants share blocks.")]
internal sealed record BlockStats(long NumBlocks, long IndexBytes, long MemoryBytes);
