using System.Globalization;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Rules.Yaml;
using Entry = (string Key, Tsdb.Rules.Yaml.YamlNode? Value);

namespace Tsdb.Monitoring.Configuration;

/// <summary>Completes a configuration's document with the values in effect, which programs such as Kiali and Thanos read from the status API.</summary>
internal static class EffectiveConfig
{
    public static YamlNode Of(PrometheusConfig config)
    {
        YamlNode? alerting = Child(config.Root, "alerting");
        YamlNode? alertmanagers = Each(Child(alerting, "alertmanagers"), config.Alerting.Alertmanagers, AlertmanagerKeys);
        return With(config.Root,
        [
            ("global", With(Child(config.Root, "global"), GlobalKeys(config))),
            ("alerting", alertmanagers is null ? null : With(alerting, [("alertmanagers", alertmanagers)])),
            ("scrape_configs", Each(Child(config.Root, "scrape_configs"), config.Jobs, JobKeys)),
            ("remote_write", Each(Child(config.Root, "remote_write"), config.RemoteWrite, RemoteWriteKeys)),
        ]);
    }

    private static Entry[] GlobalKeys(PrometheusConfig config)
    {
        Entry[] labels = [.. LabelMaps.Of(config.ExternalLabels).Select(label => (label.Key, (YamlNode?)Text(label.Value)))];
        return
        [
            .. InheritedKeys(config.Global),
            ("evaluation_interval", Duration(config.EvaluationInterval)),
            ("external_labels", labels.Length == 0 && Child(Child(config.Root, "global"), "external_labels") is null ? null : With(null, labels)),
        ];
    }

    private static Entry[] JobKeys(ScrapeConfig job) =>
    [
        ("job_name", Text(job.Name)),
        ("honor_timestamps", Flag(job.HonorsTimestamps)),
        ("track_timestamps_staleness", Flag(job.TracksTimestampStaleness)),
        .. InheritedKeys(job.Settings),
        ("metrics_path", Text(job.MetricsPath)),
        ("scheme", Text(job.Scheme)),
        ("enable_compression", Flag(job.IsCompressed)),
        .. HttpKeys(job.Http),
    ];

    // Limits and features that are off are left out.
    private static Entry[] InheritedKeys(ScrapeSettings settings) =>
    [
        ("scrape_interval", Duration(settings.Interval)),
        ("scrape_timeout", Duration(settings.Timeout)),
        ("scrape_protocols", new YamlNode(0) { Items = [.. settings.OfferedProtocols.Select(protocol => Text(protocol.Name))] }),
        ("metric_name_validation_scheme", Text(settings.HasLegacyNames ? "legacy" : "utf8")),
        ("metric_name_escaping_scheme", Text(settings.Escaping)),
        ("body_size_limit", Positive(settings.BodySizeLimit, "B")),
        ("sample_limit", Positive(settings.SampleLimit)),
        ("target_limit", Positive(settings.TargetLimit)),
        ("label_limit", Positive(settings.LabelLimit)),
        ("label_name_length_limit", Positive(settings.LabelNameLengthLimit)),
        ("label_value_length_limit", Positive(settings.LabelValueLengthLimit)),
        ("keep_dropped_targets", Positive(settings.KeepDroppedTargets)),
        ("scrape_native_histograms", IfOn(settings.ScrapesNativeHistograms)),
        ("convert_classic_histograms_to_nhcb", IfOn(settings.ConvertsClassicHistograms)),
        ("always_scrape_classic_histograms", IfOn(settings.AlwaysScrapesClassicHistograms)),
        ("extra_scrape_metrics", IfOn(settings.HasExtraMetrics)),
    ];

    private static Entry[] AlertmanagerKeys(AlertmanagerConfig set) =>
        [("scheme", Text(set.Scheme)), ("timeout", Duration(set.Timeout)), ("api_version", Text("v2")), .. HttpKeys(set.Http)];

    private static Entry[] RemoteWriteKeys(RemoteWriteConfig endpoint) =>
    [
        ("remote_timeout", Duration(endpoint.Timeout)),
        .. HttpKeys(endpoint.Http),
        ("queue_config", With(null, QueueKeys(endpoint.Queue))),
        ("metadata_config", With(null, MetadataKeys(endpoint.Metadata))),
    ];

    private static Entry[] QueueKeys(QueueConfig queue) =>
    [
        ("capacity", Positive(queue.Capacity)),
        ("max_shards", Positive(queue.MaxShards)),
        ("min_shards", Positive(queue.MinShards)),
        ("max_samples_per_send", Positive(queue.MaxSamplesPerSend)),
        ("batch_send_deadline", Duration(queue.BatchSendDeadline)),
        ("min_backoff", Duration(queue.MinBackoff)),
        ("max_backoff", Duration(queue.MaxBackoff)),
        ("retry_on_http_429", Flag(queue.RetriesOn429)),
        ("sample_age_limit", Duration(queue.SampleAgeLimit)),
    ];

    private static Entry[] MetadataKeys(MetadataConfig metadata) =>
        [("send", Flag(metadata.IsSent)), ("send_interval", Duration(metadata.Interval)), ("max_samples_per_send", Positive(metadata.MaxPerSend))];

    private static Entry[] HttpKeys(HttpClientConfig http) => [("follow_redirects", Flag(http.FollowsRedirects)), ("enable_http2", Flag(http.AllowsHttp2))];

    // The entries come first, and replace those of the mapping. One without a value changes nothing.
    private static YamlNode With(YamlNode? map, Entry[] entries)
    {
        IEnumerable<(YamlNode Key, YamlNode Value)> given = entries.Where(entry => entry.Value is not null).Select(entry => (Text(entry.Key), entry.Value!));
        return new YamlNode(0) { Entries = [.. given.UnionBy(map?.Entries ?? [], entry => entry.Key.Text)] };
    }

    private static YamlNode? Each<T>(YamlNode? list, IReadOnlyList<T> read, Func<T, Entry[]> keysOf) =>
        list?.Items is { } items ? new YamlNode(0) { Items = [.. items.Zip(read, (item, value) => With(item, keysOf(value)))] } : null;

    private static YamlNode? Child(YamlNode? map, string key) => map?.Entries?.FirstOrDefault(entry => entry.Key.Text == key).Value;

    // Quoted if it could be read as a number, a Boolean or a null.
    private static YamlNode Text(string text) => new(0)
    {
        Text = text,
        IsPlain = text.ToLowerInvariant() is [(>= 'a' and <= 'z') or '/', ..] and not ("true" or "false" or "yes" or "no" or "on" or "off" or "null"),
    };

    private static YamlNode Plain(string text) => new(0) { Text = text, IsPlain = true };

    private static YamlNode Duration(TimeSpan duration) => Plain(PrometheusDuration.Format(duration));

    private static YamlNode Flag(bool isOn) => Plain(isOn ? "true" : "false");

    private static YamlNode? IfOn(bool isOn) => isOn ? Flag(true) : null;

    private static YamlNode? Positive(long number, string unit = "") => number > 0 ? Plain(number.ToString(CultureInfo.InvariantCulture) + unit) : null;
}
