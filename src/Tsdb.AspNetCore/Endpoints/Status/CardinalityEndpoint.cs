using System.ComponentModel;
using System.Globalization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary>
/// <c>/api/v1/status/tsdb</c>: the cardinality of the head, as in Prometheus. With the parameters of VictoriaMetrics, that of the selected series on one day.
/// </summary>
internal sealed class CardinalityEndpoint(IDatabaseHost host, IAccessPolicy access, QueryGate gate, TimeProvider time) : IEndpoint
{
    private const int DefaultLimit = 10;
    private const int MaxLimit = 10_000; // as in Prometheus

    private static readonly string[] ParametersOfDay = ["date", "topN", "focusLabel", .. DatabaseScope.Accepted.Names];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/tsdb", HandleAsync)
        .WithMetadata(RoutePolicy.SeriesRead, ErrorForm.Prometheus, DatabaseScope.Accepted)
        .Documented(
            "Status",
            "Returns cardinality statistics",
            "The number of series in the head, and the metric names, labels and label pairs (as name=value) with the most series. blockStats has the size " +
            "of the memory-mapped block indexes, which are resident only where they are read, and the other memory that open blocks use. With match[], " +
            "date, topN, focusLabel or db, it counts the selected series that have a sample on one day instead, as VictoriaMetrics does.",
            new DocumentedParameter("limit", $"The maximum number of entries per list, 1 to {MaxLimit}. Default: {DefaultLimit}."),
            DocumentedParameters.Match,
            new DocumentedParameter("date", "The day in UTC, such as 2026-11-24, or 0 for all time. Default: today."),
            new DocumentedParameter("topN", "Like limit, which it overrides."),
            new DocumentedParameter("focusLabel", "The label whose values seriesCountByFocusLabelValue lists."),
            DatabaseScope.Documented,
            DocumentedParameters.Partial);

    private async Task HandleAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        int limit = Limit(parameters, "topN") ?? Limit(parameters, "limit") ?? DefaultLimit;
        bool asksForDay = parameters.All(SelectorParameter.Name).Count > 0 || ParametersOfDay.Any(name => parameters.Find(name) is not null);
        bool isScoped = context.DataScope() is not null; // the statistics of the head cannot be filtered
        await (asksForDay || isScoped ? CountDayAsync(context, parameters, limit) : CountHeadAsync(context, limit));
    }

    private async Task CountDayAsync(HttpContext context, RequestParameters parameters, int limit)
    {
        TimeRange range = RangeOf(parameters.Find("date"));
        string? focusLabel = parameters.Find("focusLabel");
        LabelLookup lookup = await LabelLookup.ReadAsync(context, host, range);
        TimeSeriesDatabase database = host.For(context);
        ISeriesSource[] sources = [database.SeriesSource, database.Open.Data.TypedSeries];
        await gate.RunAsync(
            lookup.Description,
            running => SeriesTally.Of(sources, lookup.Selections(running, requiresSelector: false, mayMatchAll: true), running).Rank(range, limit, focusLabel),
            (counts, running) => Envelope.WriteAsync(context, counts, DatabaseStatusJson.Default.Cardinality, [.. lookup.Notes.Warnings], running.Stop),
            timeout: null,
            context.RequestAborted);
    }

    private TimeRange RangeOf(string? date)
    {
        if (date == "0")
        {
            return TimeRange.All;
        }

        var day = DateOnly.FromDateTime(time.GetUtcNow().UtcDateTime);
        if (date is not null && !DateOnly.TryParseExact(date, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out day))
        {
            throw RequestException.InvalidParameter("date", $"expected a day such as 2026-11-24, or 0 for all time, got \"{date}\"");
        }

        long startMs = new DateTimeOffset(day, TimeOnly.MinValue, TimeSpan.Zero).ToUnixTimeMilliseconds();
        long nextDayNs = Timestamps.FromMilliseconds(startMs + TimeSpan.MillisecondsPerDay);
        return new TimeRange(Timestamps.FromMilliseconds(startMs), Timestamps.AddSaturating(nextDayNs, -1));
    }

    private async Task CountHeadAsync(HttpContext context, int limit)
    {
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

    private static int? Limit(RequestParameters parameters, string name)
    {
        if (parameters.Find(name) is not { } text)
        {
            return null;
        }

        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int limit) || limit < 1)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"{name} must be a positive number");
        }

        return limit <= MaxLimit ? limit : throw new RequestException(StatusCodes.Status400BadRequest, $"{name} must not exceed {MaxLimit}");
    }

    private static NameCount[] Counts(IReadOnlyList<NamedCount> counts) => [.. counts.Select(count => new NameCount(count.Name, count.Count))];
}

[Description("Cardinality statistics of the head, or of a day. For a day, headStats has the counts of its series, its first and last time, and no chunks.")]
internal sealed record Cardinality(
    HeadStats HeadStats, NameCount[] SeriesCountByMetricName, NameCount[] LabelValueCountByLabelName, NameCount[] MemoryInBytesByLabelName,
    NameCount[] SeriesCountByLabelValuePair, BlockStats? BlockStats)
{
    [Description("Only for a day.")]
    public long? TotalSeries { get; init; }

    [Description("Only for a day. The number of labels, summed over all series.")]
    public long? TotalLabelValuePairs { get; init; }

    public NameCount[]? SeriesCountByLabelName { get; init; }

    public NameCount[]? SeriesCountByFocusLabelValue { get; init; }

    public LabelCount[]? Labels { get; init; }
}

[Description("Only for a day. One of the labels with the most values, and its values with the most series.")]
internal sealed record LabelCount(string Name, long NumValues, NameCount[] SeriesCountByValue);

internal sealed record HeadStats(long NumSeries, long NumLabelPairs, long ChunkCount, [property: Description("Unix milliseconds.")] long MinTime, long MaxTime);

internal sealed record NameCount(string Name, long Value);

[Description("Only for callers with access to all tenants, because tenants share blocks.")]
internal sealed record BlockStats(long NumBlocks, long IndexBytes, long MemoryBytes);
