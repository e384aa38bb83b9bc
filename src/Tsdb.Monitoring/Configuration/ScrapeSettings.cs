using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Configuration;

/// <summary>The keys that a job inherits from the global section. A limit of 0 is no limit.</summary>
internal sealed record ScrapeSettings
{
    private const string Utf8Escaping = "allow-utf-8";

    public TimeSpan Interval { get; private init; } = TimeSpan.FromMinutes(1);

    public TimeSpan Timeout { get; private init; } = TimeSpan.FromSeconds(10);

    /// <summary>The protocols in order of preference; null for the default.</summary>
    public IReadOnlyList<ScrapeProtocol>? Protocols { get; private init; }

    /// <summary>The protocols that a scrape asks for.</summary>
    public IReadOnlyList<ScrapeProtocol> OfferedProtocols => Protocols ?? [.. ScrapeProtocol.All.Skip(ScrapesNativeHistograms || KeepsStartTimes ? 0 : 1)];

    public long BodySizeLimit { get; private init; }

    public long SampleLimit { get; private init; }

    public long TargetLimit { get; private init; }

    public long LabelLimit { get; private init; }

    public long LabelNameLengthLimit { get; private init; }

    public long LabelValueLengthLimit { get; private init; }

    public long KeepDroppedTargets { get; private init; }

    /// <summary>True if names may only have letters, digits, underscores and, in metric names, colons.</summary>
    public bool HasLegacyNames { get; private init; }

    /// <summary>How a target is asked to escape other names.</summary>
    public string Escaping { get; private init; } = Utf8Escaping;

    public bool ScrapesNativeHistograms { get; init; }

    public bool ConvertsClassicHistograms { get; private init; }

    public bool AlwaysScrapesClassicHistograms { get; private init; }

    public bool HasExtraMetrics { get; init; }

    /// <summary>The absolute path of the file that gets a line for each failed scrape; null for none.</summary>
    public string? FailureLogFile { get; private init; }

    /// <summary>True to write a zero at the start time of counters, histograms and summaries. The file has no key for it.</summary>
    public bool KeepsStartTimes { get; init; }

    /// <summary>Reads the keys of a mapping, with these settings as the defaults.</summary>
    public ScrapeSettings Override(YamlMap map, ConfigSource source)
    {
        TimeSpan interval = map["scrape_interval"].Duration() is { Ticks: > 0 } own ? own : Interval;
        TimeSpan timeout = map["scrape_timeout"].Duration() is { Ticks: > 0 } given ? given : Timeout < interval ? Timeout : interval;
        bool? isLegacy = Choice(map["metric_name_validation_scheme"], "utf8", "legacy") is { } scheme ? scheme == "legacy" : null;
        string escaping = Choice(map["metric_name_escaping_scheme"], Utf8Escaping, "underscores", "dots", "values")
            ?? isLegacy switch { null => Escaping, true => "underscores", false => Utf8Escaping };
        if (map["scrape_classic_histograms"] is { IsNull: false } renamed)
        {
            throw renamed.Error("Prometheus 3 renamed this key to always_scrape_classic_histograms");
        }

        return new ScrapeSettings
        {
            Interval = interval,
            Timeout = timeout <= interval ? timeout : throw map["scrape_timeout"].Error("the scrape timeout is longer than the scrape interval"),
            Protocols = ReadProtocols(map["scrape_protocols"]) ?? Protocols,
            BodySizeLimit = ByteSize.Read(map["body_size_limit"]) is > 0 and long bytes ? bytes : BodySizeLimit,
            SampleLimit = Limit("sample_limit", SampleLimit),
            TargetLimit = Limit("target_limit", TargetLimit),
            LabelLimit = Limit("label_limit", LabelLimit),
            LabelNameLengthLimit = Limit("label_name_length_limit", LabelNameLengthLimit),
            LabelValueLengthLimit = Limit("label_value_length_limit", LabelValueLengthLimit),
            KeepDroppedTargets = Limit("keep_dropped_targets", KeepDroppedTargets),
            HasLegacyNames = isLegacy ?? HasLegacyNames,
            Escaping = (isLegacy ?? HasLegacyNames) && escaping == Utf8Escaping
                ? throw map["metric_name_escaping_scheme"].Error($"{Utf8Escaping} conflicts with the validation scheme legacy")
                : escaping,
            ScrapesNativeHistograms = map["scrape_native_histograms"].Flag() ?? ScrapesNativeHistograms,
            ConvertsClassicHistograms = map["convert_classic_histograms_to_nhcb"].Flag() ?? ConvertsClassicHistograms,
            AlwaysScrapesClassicHistograms = map["always_scrape_classic_histograms"].Flag() ?? AlwaysScrapesClassicHistograms,
            HasExtraMetrics = map["extra_scrape_metrics"].Flag() ?? HasExtraMetrics,
            FailureLogFile = source.PathOf(map["scrape_failure_log_file"]) ?? FailureLogFile,
            KeepsStartTimes = KeepsStartTimes,
        };

        long Limit(string key, long inherited) => map[key].Count() is > 0 and long limit ? limit : inherited;
    }

    private static string? Choice(YamlValue value, params string[] choices) => value.Text() is not { Length: > 0 } text ? null
        : choices.Contains(text) ? text
        : throw value.Error($"expected one of {string.Join(", ", choices)}");

    private static ScrapeProtocol[]? ReadProtocols(YamlValue list) => list.IsNull ? null
        : list.List(ScrapeProtocol.Read) is { Length: > 0 } protocols && protocols.Distinct().Count() == protocols.Length ? protocols
        : throw list.Error("expected at least one protocol, and none twice");
}
