using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Monitoring;

[Description("The discovered targets.")]
internal sealed record TargetList(
    ActiveTarget[] ActiveTargets, DroppedTarget[] DroppedTargets,
    [property: Description("By job, including those beyond keep_dropped_targets.")] Dictionary<string, int> DroppedTargetCounts,
    [property: Description("By job: why its discovery fails on this node, or finds invalid targets. Omitted if there is no such job.")]
    Dictionary<string, string[]>? DiscoveryErrors);

[Description("A target that is scraped.")]
internal sealed record ActiveTarget(
    Dictionary<string, string> DiscoveredLabels, Dictionary<string, string> Labels, string ScrapePool, string ScrapeUrl, string GlobalUrl, string LastError,
    Rfc3339Time LastScrape, [property: Description("In seconds.")] double LastScrapeDuration, [property: AllowedValues("up", "down", "unknown")] string Health,
    string ScrapeInterval, string ScrapeTimeout);

[Description("A target that relabeling drops.")]
internal sealed record DroppedTarget(Dictionary<string, string> DiscoveredLabels, string ScrapePool);

[Description("A metric family of a target.")]
internal sealed record TargetFamily(Dictionary<string, string> Target, string? Metric, string Type, string Help, string Unit);

[Description("The names of the scrape jobs.")]
internal sealed record ScrapePoolList(string[] ScrapePools);

[Description("The relabeling of a target.")]
internal sealed record RelabelSteps(RelabelStep[] Steps);

[Description("A rule of relabel_configs, and the labels after it.")]
internal sealed record RelabelStep(RelabelStepRule Rule, Dictionary<string, string> Output, bool Keep);

internal sealed record RelabelStepRule(
    [property: JsonPropertyName("source_labels")] string[]? SourceLabels, string Separator, string Regex, ulong? Modulus,
    [property: JsonPropertyName("target_label")] string? TargetLabel, string Replacement, string Action);
