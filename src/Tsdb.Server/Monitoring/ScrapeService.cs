using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Sources;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Monitoring;

/// <summary>Runs the scrape jobs, and describes their targets. Safe for concurrent use.</summary>
internal sealed partial class ScrapeService : IMonitoringPart
{
    private const int PrometheusPort = 9090;
    private const int MaxErrorsPerJob = 10; // each of many target files may have its own

    private readonly string _tenant;
    private readonly ExternalUrl _externalUrl;
    private readonly ScrapeManager _manager;
    private readonly ILogger _logger;

    public ScrapeService(MonitoringServices services, ServerOptions options, TenantDatabases databases, WorkAssignment assignment, ExternalUrl externalUrl)
    {
        (_tenant, _externalUrl) = (options.Monitoring.Tenant, externalUrl);
        _logger = services.Logging.CreateLogger<ScrapeService>();
        _manager = new ScrapeManager(services, new ServerScrapeHost(_tenant, databases, assignment), new ScrapeOptions
        {
            MaxBodyBytes = options.Monitoring.MaxBodyBytes,
            KeepsPartial = options.Monitoring.KeepsPartial,
            Limits = LabelLimits.Of(options.Write.Lines),
            Lookback = options.Query.Engine.Lookback,
        });
    }

    /// <inheritdoc cref="ScrapeManager.HasScrapedTwice"/>
    public bool HasScrapedTwice => _manager.HasScrapedTwice;

    /// <summary>Returns true for the tenant that the targets belong to.</summary>
    public bool BelongsTo(Tenant tenant) => tenant.Name == _tenant;

    /// <inheritdoc/>
    public void Apply(LoadedConfig config)
    {
        _manager.Apply(config.Jobs);
        if (!_externalUrl.Listening.Any(url => url.Port == PrometheusPort) && config.Jobs.FirstOrDefault(ScrapesPrometheus) is { } own)
        {
            LogPrometheusPort(_logger, own.Name, PrometheusPort, Settings.Listen.Option);
        }
    }

    public string[] ListPools() => [.. _manager.Jobs.Select(job => job.Config.Name).Order(StringComparer.Ordinal)];

    /// <summary>Lists the targets that this node scrapes, of one job or of all.</summary>
    public IEnumerable<ActiveTarget> ListActive(string? pool) =>
        from loop in _manager.ListAssigned()
        where pool is null || loop.Job.Config.Name == pool
        let target = loop.Target
        let last = loop.Scraper?.Last
        let url = UrlSecrets.Hide(target.Url)
        select new ActiveTarget(
            Shown(target.Discovered), Shown(target.Labels), loop.Job.Config.Name, url, _externalUrl.Globalize(url),
            last?.Error ?? "", last is null ? new Rfc3339Time(default) : new Rfc3339Time(last.At, Decimals: 3), last?.Duration.TotalSeconds ?? 0,
            last is null ? "unknown" : last.IsUp ? "up" : "down", PrometheusDuration.Format(target.Interval), PrometheusDuration.Format(target.Timeout));

    /// <summary>Lists the targets that relabeling drops, up to each job's <c>keep_dropped_targets</c>.</summary>
    public IEnumerable<DroppedTarget> ListDropped(string? pool) =>
        from job in _manager.Jobs.OrderBy(job => job.Config.Name, StringComparer.Ordinal)
        where pool is null || job.Config.Name == pool
        from target in job.Dropped.Take(job.Config.Settings.KeepDroppedTargets is > 0 and long limit ? int.CreateSaturating(limit) : int.MaxValue)
        select new DroppedTarget(Shown(target.Discovered), job.Config.Name);

    public Dictionary<string, int> CountDropped() => _manager.Jobs.ToDictionary(job => job.Config.Name, job => job.Dropped.Count);

    /// <summary>Lists the current failures of discovery, of one job or of all; null if there are none.</summary>
    public Dictionary<string, string[]>? ListDiscoveryErrors(string? pool)
    {
        IEnumerable<KeyValuePair<string, string[]>> failing =
            from job in _manager.Jobs
            where pool is null || job.Config.Name == pool
            let errors = _manager.DiscoveryErrorsOf(job).Take(MaxErrorsPerJob).Select(UrlSecrets.HideAll).ToArray()
            where errors.Length > 0
            select KeyValuePair.Create(job.Config.Name, errors);
        return failing.ToDictionary() is { Count: > 0 } found ? found : null;
    }

    /// <summary>Lists the metric families of this node's targets. With a metric given, its name is omitted, as in Prometheus.</summary>
    public IEnumerable<TargetFamily> ListMetadata(IReadOnlyList<LabelMatcher> matchers, string? metric) =>
        from loop in _manager.ListAssigned()
        where matchers.All(matcher => matcher.Matches(System.Text.Encoding.UTF8.GetBytes(loop.Target.Labels[matcher.Name])))
        let target = Shown(loop.Target.Labels)
        from family in loop.Scraper?.Metadata.List() ?? []
        where metric is null || family.Family == metric
        select new TargetFamily(target, metric is null ? family.Family : null, family.Type.ToString().ToLowerInvariant(), family.Help, family.Unit);

    /// <summary>Applies a job's relabeling to labels, step by step; null if there is no such job.</summary>
    public RelabelStep[]? Trace(string pool, LabelSet labels) => _manager.Jobs.FirstOrDefault(job => job.Config.Name == pool)?.Config.TargetRelabeler
        .Trace(labels).Select(step => new RelabelStep(Describe(step.Rule), Shown(step.Result ?? LabelSet.Empty), step.Result is not null)).ToArray();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _manager.DisposeAsync();

    private static Dictionary<string, string> Shown(LabelSet labels) =>
        LabelMaps.Of(labels).ToDictionary(label => label.Key, label => UrlSecrets.HideLabel(label.Key, label.Value));

    private static bool ScrapesPrometheus(ScrapeConfig job) => job.Discovery.OfType<StaticDiscoveryConfig>().SelectMany(config => config.Groups)
        .SelectMany(group => ScrapeTarget.Of(job, group))
        .Any(target => HttpUrls.Parse(target.Url) is { Port: PrometheusPort } and ({ IsLoopback: true } or { Host: "0.0.0.0" or "[::]" }));

    private static RelabelStepRule Describe(RelabelRule rule) => new(
        rule.SourceLabels.Count > 0 ? [.. rule.SourceLabels] : null, rule.Separator, rule.Regex, rule.Modulus > 0 ? rule.Modulus : null,
        rule.TargetLabel.Length > 0 ? rule.TargetLabel : null, UrlSecrets.HideLabel(rule.TargetLabel, rule.Replacement),
        rule.Action.ToString().ToLowerInvariant());

    [LoggerMessage(1, LogLevel.Warning,
        "Job {Job} scrapes localhost:{Port}, where this server does not listen. To scrape this server, and to keep the data sources of Grafana working, " +
        "add that address with one more {Option}")]
    private static partial void LogPrometheusPort(ILogger logger, string job, int port, string option);
}
