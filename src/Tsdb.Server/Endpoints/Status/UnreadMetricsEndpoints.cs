using System.ComponentModel;
using System.Text.Json;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;
using Tsdb.Server.Reads;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/unread_metrics</c>: the metrics that nothing has read; and <c>reads</c>, from which it is computed.</summary>
internal sealed class UnreadMetricsEndpoints(MetricReads reads, DatabaseHost host, IClusterHost cluster, QueryGate gate) : IEndpoint
{
    private const string ReadsPath = "/api/v1/status/reads";
    private const int MaxExamined = 10_000; // the limit of /api/v1/status/tsdb

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/unread_metrics", ListAsync)
            .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented(
                "Status",
                "Lists the metrics that nothing has read",
                "The metrics in the head that no query, rule, federation, remote read or export has selected on any node, those with the most series first. " +
                "Returns 503 while a node does not respond.",
                new DocumentedParameter("start", "Also list the metrics that were last read before this time."),
                new DocumentedParameter("limit", "The maximum number of metrics. Default: all."));
        routes.MapGet(ReadsPath, context => Envelope.WriteAsync(context, ReadsOfThisNode(context), StatusJson.Default.NodeReads))
            .WithMetadata(RoutePolicy.TenantStatus, ErrorForm.Prometheus)
            .Documented("Status", "Returns what was read through this node", "The last read of each metric name, and of each selector without one.");
    }

    private static UnixTime TimeOf(long timeMs) => new(DateTimeOffset.FromUnixTimeMilliseconds(timeMs));

    private static (UnreadMetrics Report, string[] Warnings) Report(
        TimeSeriesDatabase database, LastReads[] nodes, long startMs, int limit, RunningQuery running)
    {
        IReadOnlyList<NamedCount> metrics = database.ReadCardinality(MaxExamined, running.Stop).SeriesByMetricName;
        var all = new SeriesSelection([], TimeRange.All) { Memory = running.Memory, GiveWay = running.CreateGiveWay() };
        Dictionary<string, long> times = ReadResolver.Resolve(metrics.Select(metric => metric.Name), nodes, database.SeriesSource, all, running.Stop);
        long sinceMs = nodes.Max(node => node.SinceMs);
        UnreadMetric[] unread =
        [
            .. from metric in metrics
               let lastMs = times.GetValueOrDefault(metric.Name, long.MinValue)
               where lastMs == long.MinValue || lastMs < startMs
               select new UnreadMetric(metric.Name, metric.Count, TimeOf(Math.Max(sinceMs, lastMs)), lastMs == long.MinValue ? null : TimeOf(lastMs)),
        ];
        return (
            new UnreadMetrics(TimeOf(sinceMs), unread.Length, unread.Sum(metric => metric.Series), [.. unread.Take(limit)]),
            metrics.Count == MaxExamined ? [$"Only the {MaxExamined} metrics with the most series were examined."] : []);
    }

    private async Task ListAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        (long startMs, int limit) = (parameters.Time("start", long.MinValue), parameters.Limit());
        TimeSeriesDatabase database = host.For(context.Tenant());
        LastReads[] nodes = [.. (await CollectAsync(context)).Select(node => new LastReads(node.Since, node.Metrics, node.Selectors))];
        await gate.RunAsync(
            QueryDescription.Of(context),
            running => Report(database, nodes, startMs, limit, running),
            (found, running) => Envelope.WriteAsync(context, found.Report, StatusJson.Default.UnreadMetrics, found.Warnings, running.Stop),
            timeout: null,
            context.RequestAborted);
    }

    private NodeReads ReadsOfThisNode(HttpContext context)
    {
        if (!host.WhenReady.IsCompletedSuccessfully)
        {
            throw new UnavailableException("The server is not ready.", TimeSpan.FromSeconds(1));
        }

        reads.Review(cluster.Roster);
        LastReads own = reads.Of(context.Tenant().Id);
        return new NodeReads(own.SinceMs, own.Metrics, own.Selectors, [.. cluster.OtherNodes]);
    }

    // Any node may have served a read. A standby knows only its primary, which knows the other standbys.
    private async Task<List<NodeReads>> CollectAsync(HttpContext context)
    {
        List<NodeReads> found = [ReadsOfThisNode(context)];
        HashSet<string?> asked = [cluster.NodeName];
        while (found.SelectMany(node => node.OtherNodes).Where(asked.Add).ToArray() is [_, ..] next)
        {
            foreach ((byte[]? body, string? failure) in await Task.WhenAll(next.Select(node => cluster.GetFromNodeAsync(context, node, ReadsPath))))
            {
                found.Add(body is null
                    ? throw new UnavailableException($"It is unknown which metrics are unread: {failure}.", TimeSpan.FromSeconds(5))
                    : JsonElement.Parse(body).GetProperty("data").Deserialize(StatusJson.Default.NodeReads)!);
            }
        }

        return found;
    }
}

[Description("The metrics that nothing has read.")]
internal sealed record UnreadMetrics(
    [property: Description("Since this time, every read on every node is known.")] UnixTime ObservedSince,
    [property: Description("The number of unread metrics, regardless of the limit.")] int NumMetrics,
    [property: Description("Their series in the head.")] long NumSeries,
    UnreadMetric[] Metrics);

internal sealed record UnreadMetric(string Name, long Series, UnixTime UnreadSince, [property: Description("Absent if no read is known.")] UnixTime? LastRead);

[Description("The last reads through one node, in Unix milliseconds, rounded up to the end of a second.")]
internal sealed record NodeReads(
    [property: Description("Since this time, every read is included.")] long Since,
    Dictionary<string, long> Metrics,
    Dictionary<string, long> Selectors,
    [property: Description("The cluster addresses of the other nodes that may serve reads.")] string[] OtherNodes);
