using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Configuration;

/// <summary>A job of <c>scrape_configs</c>. Immutable.</summary>
internal sealed class ScrapeConfig
{
    private const int MinSchema = -4;
    private const int MaxSchema = 8;

    /// <summary>Reads a job.</summary>
    /// <param name="map">Its keys.</param>
    /// <param name="global">The defaults.</param>
    /// <param name="globalFingerprint">The fingerprint of the global section.</param>
    /// <param name="source">The file's origin.</param>
    public ScrapeConfig(YamlMap map, ScrapeSettings global, string globalFingerprint, ConfigSource source)
    {
        Position = map["job_name"];
        Name = Position.Text() is { Length: > 0 } name ? name : throw Position.Error("the job has no name");
        Fingerprint = $"{map.Self.Node.Fingerprint()}{globalFingerprint}{source.Directory}";
        Settings = global.Override(map, source);
        HonorsLabels = map["honor_labels"].Flag() ?? false;
        HonorsTimestamps = map["honor_timestamps"].Flag() ?? true;
        TracksTimestampStaleness = map["track_timestamps_staleness"].Flag() ?? false;
        Parameters = map["params"].Entries().ToDictionary(parameter => parameter.Key, parameter => parameter.Value.Texts());
        (MetricsPath, Scheme) = (map["metrics_path"].Text() ?? "/metrics", map["scheme"].Text() ?? "http");
        IsCompressed = map["enable_compression"].Flag() ?? true;
        Fallback = map["fallback_scrape_protocol"] is { Node.Text: not "", IsNull: false } fallback ? ScrapeProtocol.Read(fallback) : null;
        Accept = ScrapeProtocol.AcceptHeaderOf(Settings.OfferedProtocols, Settings.Escaping);
        BucketLimit = map["native_histogram_bucket_limit"].Count() ?? 0;
        MaxHistogramSchema = map["native_histogram_min_bucket_factor"].Number() is > 1 and double factor
            ? (int)Math.Clamp(Math.Floor(-Math.Log2(Math.Log2(factor))), MinSchema, MaxSchema)
            : MaxSchema;
        (TargetRelabeler, MetricRelabeler) = (Relabeler.Read(map["relabel_configs"]), Relabeler.Read(map["metric_relabel_configs"]));
        (Http, Discovery) = (HttpClientConfig.Read(map, source), DiscoveryConfigs.Read(map, source));
        if (TargetRelabeler.IsEmpty && Discovery.OfType<StaticDiscoveryConfig>().SelectMany(config => config.Groups).SelectMany(group => group.Targets)
            .Select(target => target["__address__"]).FirstOrDefault(address => address.Contains('/', StringComparison.Ordinal)) is { } url)
        {
            throw map["static_configs"].Error($"\"{url}\" is not a valid target: give only host and port, and use scheme and metrics_path for the rest");
        }
    }

    public string Name { get; }

    /// <summary>Where its name is, for errors.</summary>
    public YamlValue Position { get; }

    /// <summary>Equal for a job that a reload has not changed.</summary>
    public string Fingerprint { get; }

    public ScrapeSettings Settings { get; }

    public bool HonorsLabels { get; }

    public bool HonorsTimestamps { get; }

    public bool TracksTimestampStaleness { get; }

    public IReadOnlyDictionary<string, string[]> Parameters { get; }

    public string MetricsPath { get; }

    public string Scheme { get; }

    public bool IsCompressed { get; }

    /// <summary>The format of a response without a known Content-Type; null for the text format.</summary>
    public ScrapeProtocol? Fallback { get; }

    /// <summary>The Accept header.</summary>
    public string Accept { get; }

    /// <summary>The maximum number of buckets of a native histogram; 0 for no limit.</summary>
    public long BucketLimit { get; }

    /// <summary>The finest resolution of a native histogram that is stored.</summary>
    public int MaxHistogramSchema { get; }

    public Relabeler TargetRelabeler { get; }

    public Relabeler MetricRelabeler { get; }

    public HttpClientConfig Http { get; }

    public IReadOnlyList<DiscoveryConfig> Discovery { get; }
}
