using System.Globalization;
using System.Text.Json;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/api/v1/targets</c> and <c>/api/v1/scrape_pools</c>. The lists are empty for other tenants than that of the configuration.</summary>
internal sealed class TargetEndpoints(NodeFanOut nodes, IAccessPolicy access, ScrapeService? scraping = null, MonitoringHost? monitoring = null) : IEndpoint
{
    private const string Pool = "scrapePool";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map("/api/v1/targets", ListAsync, "Lists scrape targets", "The targets of the whole cluster, with the result of each one's last scrape.",
            new("state", "active, dropped or any. Default: any."), new(Pool, "The job to filter by."), NodeFanOut.Local);
        Map("/api/v1/targets/metadata", ListMetadataAsync, "Lists the metric metadata of each target", "As of each target's last successful scrape.",
            new("match_target", "A selector of target labels. Default: all targets."), new("metric", "The metric name to filter by."),
            new("limit", "The maximum number of targets."), NodeFanOut.Local);
        Map("/api/v1/targets/relabel_steps", TraceAsync, "Shows the relabeling of a target", "The labels after each rule of the job's relabel_configs.",
            new(Pool, "The job.") { IsRequired = true }, new("labels", "The discovered labels, as a JSON object.") { IsRequired = true });
        Map("/api/v1/scrape_pools", ListPoolsAsync, "Lists scrape jobs", "The names of the jobs of the Prometheus configuration.");

        void Map(string path, RequestDelegate handler, string summary, string description, params DocumentedParameter[] parameters) => routes
            .MapMethods(path, ReadMethods.GetAndPost, handler)
            .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented("Monitoring", summary, description, parameters);
    }

    private static LabelSet ReadLabels(string json)
    {
        try
        {
            return LabelSet.Of([.. JsonElement.Parse(json).EnumerateObject().Select(label => (label.Name, label.Value.GetString() ?? ""))]);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            throw RequestException.InvalidParameter("labels", "it must be a JSON object of distinct label names and their values");
        }
    }

    private static string KeyOf(Dictionary<string, string> labels) => string.Join('\0', labels.Select(label => $"{label.Key}\0{label.Value}"));

    private ScrapeService? Find(HttpContext context) => scraping?.BelongsTo(context.Tenant()) == true ? scraping : null;

    // Every node runs discovery, so this one knows the dropped targets.
    private async Task ListAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        (string state, string? pool, ScrapeService? own) = (parameters.Find("state")?.ToUpperInvariant() ?? "ANY", parameters.Find(Pool), Find(context));
        (ScrapeService? active, ScrapeService? dropped) = (state is "ANY" or "ACTIVE" ? own : null, state is "ANY" or "DROPPED" ? own : null);
        (TargetList[] others, string[] warnings) =
            active is null ? ([], []) : await nodes.CollectAsync(context, MonitoringJson.Default.Targets, ("state", "active"));
        var targets = new TargetList(
            [
                .. others.SelectMany(other => other.ActiveTargets).Concat(active?.ListActive(pool) ?? [])
                    .DistinctBy(target => (target.ScrapePool, target.ScrapeUrl, KeyOf(target.Labels))) // two nodes may claim one during a handover
                    .OrderBy(target => target.ScrapePool, StringComparer.Ordinal).ThenBy(target => KeyOf(target.Labels), StringComparer.Ordinal),
            ],
            [.. dropped?.ListDropped(pool) ?? []],
            dropped?.CountDropped() ?? [],
            own?.ListDiscoveryErrors(pool));
        string[] reload = monitoring?.WarningsOf(context.Tenant().Name, access.RightsOf(context)) ?? [];
        await Envelope.WriteAsync(context, targets, MonitoringJson.Default.Targets, [.. warnings, .. reload]);
    }

    private async Task ListMetadataAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        (TargetFamily[] families, string[] warnings) = ([], []);
        if (Find(context) is { } own)
        {
            int limit = parameters.Find("limit") is not { } text ? -1
                : int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number) ? number
                : throw new RequestException(StatusCodes.Status400BadRequest, "limit must be a number");
            IReadOnlyList<LabelMatcher> matchers = parameters.Find("match_target") is { } selector ? SelectorParameter.ParseAny("match_target", selector) : [];
            (TargetFamily[][] others, warnings) = await nodes.CollectAsync(context, MonitoringJson.Default.TargetMetadata);
            families =
            [
                .. own.ListMetadata(matchers, parameters.Find("metric")).Concat(others.SelectMany(other => other))
                    .GroupBy(family => KeyOf(family.Target)).Take(limit < 0 ? int.MaxValue : limit).SelectMany(target => target),
            ];
        }

        await Envelope.WriteAsync(context, families, MonitoringJson.Default.TargetMetadata, warnings);
    }

    private async Task TraceAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        (string pool, LabelSet labels) = (parameters.Text(Pool), ReadLabels(parameters.Text("labels")));
        RelabelStep[] steps = Find(context)?.Trace(pool, labels) ?? throw RequestException.InvalidParameter(Pool, "there is no such job");
        await Envelope.WriteAsync(context, new RelabelSteps(steps), MonitoringJson.Default.RelabelSteps);
    }

    private Task ListPoolsAsync(HttpContext context) =>
        Envelope.WriteAsync(context, new ScrapePoolList(Find(context)?.ListPools() ?? []), MonitoringJson.Default.ScrapePools);
}
