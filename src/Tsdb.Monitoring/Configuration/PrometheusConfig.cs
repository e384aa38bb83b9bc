using System.Text.RegularExpressions;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Configuration;

/// <summary>The content of one Prometheus configuration file, without the files that it names. Immutable.</summary>
internal sealed partial class PrometheusConfig
{
    private readonly string _globalFingerprint;

    private PrometheusConfig(YamlMap root, ConfigSource source, ScrapeSettings defaults, bool appliesRetention)
    {
        Root = root.Self.Node;
        _globalFingerprint = root["global"].Node.Fingerprint();
        (Global, EvaluationInterval, QueryOffset, ExternalLabels) = root["global"].Map(global =>
        {
            WarnOfUnused(global, source, "query_log_file");
            return (
                defaults.Override(global, source),
                global["evaluation_interval"].Duration() is { Ticks: > 0 } interval ? interval : TimeSpan.FromMinutes(1),
                global["rule_query_offset"].Duration() ?? TimeSpan.Zero,
                ReadExternalLabels(global["external_labels"], source));
        });
        RuleFiles = ReadPatterns(root["rule_files"], source);
        ScrapeConfigFiles = ReadPatterns(root["scrape_config_files"], source);
        Jobs = ReadJobs(root["scrape_configs"], source);
        RejectDuplicates(Jobs);
        Alerting = AlertingConfig.Read(root["alerting"], source);
        RemoteWrite = RemoteWriteConfig.ReadAll(root["remote_write"], source);
        OtlpDefaults = root["otlp"].Map(otlp => OtlpSection.Read(otlp, source));
        source.RejectUnsupported(root, "remote_read", "Copy the history with tsdb import-prometheus.");
        Retention = appliesRetention ? root["storage"].Map(storage => ReadRetention(storage, source)) : default;
        WarnOfUnused(root, source, appliesRetention ? ["runtime", "tracing"] : ["storage", "runtime", "tracing"]);
        root["tracing"].Node.IsSecret = true; // it has headers and TLS keys
    }

    /// <summary>The document, whose secrets are marked.</summary>
    public YamlNode Root { get; }

    /// <summary>What jobs inherit.</summary>
    public ScrapeSettings Global { get; }

    public TimeSpan EvaluationInterval { get; }

    public TimeSpan QueryOffset { get; }

    public LabelSet ExternalLabels { get; }

    /// <summary>The absolute patterns of the rule files, each with its position.</summary>
    public IReadOnlyList<(string Pattern, YamlValue Position)> RuleFiles { get; }

    /// <summary>The absolute patterns of the files with further jobs, each with its position.</summary>
    public IReadOnlyList<(string Pattern, YamlValue Position)> ScrapeConfigFiles { get; }

    /// <summary>The jobs of this file.</summary>
    public IReadOnlyList<ScrapeConfig> Jobs { get; }

    public AlertingConfig Alerting { get; }

    public IReadOnlyList<RemoteWriteConfig> RemoteWrite { get; }

    /// <inheritdoc cref="OtlpSection.Read"/>
    public IReadOnlyDictionary<string, string[]> OtlpDefaults { get; }

    /// <summary>The limits of <c>storage.tsdb.retention</c>; each is 0 if it is absent or does not apply.</summary>
    public (TimeSpan Time, long Bytes) Retention { get; }

    /// <summary>Reads a configuration.</summary>
    /// <exception cref="Rules.ConfigurationException">It is invalid.</exception>
    public static PrometheusConfig Read(YamlValue document, ConfigSource source, ScrapeSettings? defaults = null, bool appliesRetention = false) =>
        document.Map(root => new PrometheusConfig(root, source, defaults ?? new ScrapeSettings(), appliesRetention));

    /// <summary>Accepts keys that have no effect here, with a warning.</summary>
    public static void WarnOfUnused(YamlMap map, ConfigSource source, params string[] keys) => source.Warnings.AddRange(
        keys.Select(key => map[key]).Where(value => !value.IsNull).Select(value => value.Describe("has no effect; this server's own settings apply")));

    /// <exception cref="Rules.ConfigurationException">Two jobs have the same name.</exception>
    public static void RejectDuplicates(IEnumerable<ScrapeConfig> jobs)
    {
        foreach (ScrapeConfig[] same in jobs.GroupBy(job => job.Name).Select(same => same.ToArray()).Where(same => same.Length > 1))
        {
            throw same[1].Position.Error($"the job \"{same[0].Name}\" is already defined at {same[0].Position.File}:{same[0].Position.Node.Line}");
        }
    }

    /// <summary>Reads a list of jobs, with this file's global defaults.</summary>
    public ScrapeConfig[] ReadJobs(YamlValue list, ConfigSource source) =>
        list.List(job => job.IsNull ? throw job.Error("the job is empty") : job.Map(map => new ScrapeConfig(map, Global, _globalFingerprint, source)));

    private static (TimeSpan, long) ReadRetention(YamlMap storage, ConfigSource source)
    {
        var tsdb = new YamlMap(storage["tsdb"]);
        WarnOfUnused(storage, source, "exemplars");
        WarnOfUnused(tsdb, source, [.. tsdb.Keys.Where(key => key != "retention")]);
        return tsdb["retention"].Map(retention =>
        {
            WarnOfUnused(retention, source, "percentage");
            return (retention["time"].Duration() ?? TimeSpan.Zero, ByteSize.Read(retention["size"]));
        });
    }

    private static (string, YamlValue)[] ReadPatterns(YamlValue list, ConfigSource source) => list.List(item =>
        item.Text() is { } text && text.IndexOf('*', StringComparison.Ordinal) is >= 0 and int star && text.IndexOf('/', star) >= 0
            ? throw item.Error("only the file name may contain *")
            : (source.PathOf(item) ?? throw item.Error("the path is empty"), item));

    // As in a shell: $NAME and ${NAME} are environment variables, and $$ is a dollar sign.
    private static LabelSet ReadExternalLabels(YamlValue map, ConfigSource source) => LabelSet.Of([.. LabelMaps.Read(map).Select(label =>
        (label.Name, Variable().Replace(label.Value, match =>
        {
            string name = match.Groups["name"].Value;
            string? value = name == "$" ? name : source.Environment(name);
            source.Warnings.AddRange(value is null ? [map.Describe($"the environment variable {name} is not set")] : []);
            return value ?? "";
        })))]);

    [GeneratedRegex(@"\$(?:\{(?<name>[^}]+)\}|(?<name>[$0-9]|[A-Za-z_][A-Za-z0-9_]*))")]
    private static partial Regex Variable();
}
