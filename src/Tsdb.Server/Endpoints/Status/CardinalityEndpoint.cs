using System.Globalization;
using Tsdb.Embedded;
using Tsdb.Model.Time;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Queries;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/tsdb</c>: head cardinality, and the memory use of open blocks.</summary>
internal sealed class CardinalityEndpoint(DatabaseHost host, AccessPolicy access, QueryGate gate) : IEndpoint
{
    private const int DefaultLimit = 10;
    private const int MaxLimit = 10_000; // as in Prometheus

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/tsdb", HandleAsync)
        .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Tells what makes so many series",
            "Counts of the series in memory, and the metric names, labels and label pairs with the most of them. seriesCountByLabelValuePair names pairs " +
            "as name=value. blockStats tells the bytes of the blocks' indexes, which are mapped, so that only what is read is in memory, and those that " +
            "open blocks take besides. Tenants share blocks, so that is for tokens of all tenants alone.",
            new DocumentedParameter("limit", $"Entries of each list, 1 to {MaxLimit}; {DefaultLimit} when missing."));

    private async Task HandleAsync(HttpContext context)
    {
        int limit = Limit(await RequestParameters.ReadAsync(context));
        TimeSeriesDatabase database = host.For(context);
        await gate.RunAsync(
            QueryDescription.Of(context),
            running => database.ReadCardinality(limit, running.Stop),
            (found, running) => RespondAsync(context, found, access.SeesWholeServer(context) ? host.Database.Statistics : null, running.Stop),
            timeout: null,
            context.RequestAborted);
    }

    private static Task RespondAsync(HttpContext context, SeriesCardinality found, StorageStatistics? blocks, CancellationToken stop)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"headStats\":{\"numSeries\":"u8);
        output.Integer(found.SeriesCount);
        output.Raw(",\"numLabelPairs\":"u8);
        output.Integer(found.LabelPairCount);
        output.Raw(",\"chunkCount\":"u8);
        output.Integer(found.ChunkCount);

        // Like Prometheus, report the extreme timestamps if there are no samples.
        bool isEmpty = found.MaxTimeNs < found.MinTimeNs;
        output.Raw(",\"minTime\":"u8);
        output.Integer(isEmpty ? long.MaxValue : Timestamps.ToMilliseconds(found.MinTimeNs));
        output.Raw(",\"maxTime\":"u8);
        output.Integer(isEmpty ? long.MinValue : Timestamps.ToMilliseconds(found.MaxTimeNs));
        output.Raw("},\"seriesCountByMetricName\":"u8);
        Write(output, found.SeriesByMetricName);
        output.Raw(",\"labelValueCountByLabelName\":"u8);
        Write(output, found.ValuesByLabelName);
        output.Raw(",\"memoryInBytesByLabelName\":"u8);
        Write(output, found.BytesByLabelName);
        output.Raw(",\"seriesCountByLabelValuePair\":"u8);
        Write(output, found.SeriesByLabelPair);
        if (blocks is { } held)
        {
            output.Raw(",\"blockStats\":{\"numBlocks\":"u8);
            output.Integer(held.Blocks);
            output.Raw(",\"indexBytes\":"u8);
            output.Integer(held.BlockIndexBytes);
            output.Raw(",\"memoryBytes\":"u8);
            output.Integer(held.BlockMemoryBytes);
            output.Raw("}"u8);
        }

        output.Raw("}"u8);
        return Envelope.EndAsync(output, [], [], stop);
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

    private static void Write(JsonOutput output, IReadOnlyList<NamedCount> counts)
    {
        output.Raw("["u8);
        for (int i = 0; i < counts.Count; i++)
        {
            output.Raw(i == 0 ? "{\"name\":"u8 : ",{\"name\":"u8);
            output.Text(counts[i].Name);
            output.Raw(",\"value\":"u8);
            output.Integer(counts[i].Count);
            output.Raw("}"u8);
        }

        output.Raw("]"u8);
    }
}
