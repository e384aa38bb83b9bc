using Tsdb.Ingest.Otlp;

namespace Tsdb.Embedded.Configuration;

/// <summary>How OTLP metrics become series. These settings mirror the <c>otlp</c> section of the Prometheus configuration.</summary>
internal static class OtlpTranslationSettings
{
    public static Setting<OtlpTranslation> TranslationStrategy { get; } = SettingTypes.Choice(
        "Otlp:TranslationStrategy", OtlpTranslation.UnderscoreEscapingWithSuffixes,
        "How OTLP names are translated. Depending on the strategy, `http.duration` in seconds becomes `http_duration_seconds`, `http_duration`, " +
        "`http.duration_seconds` or `http.duration`.");

    public static Setting<string?> PromoteResourceAttributes { get; } = Attribute(
        "Otlp:PromoteResourceAttributes",
        "Resource attribute to add as a label to every series. Other attributes are labels of `target_info` only. Example: `deployment.environment.name`.");

    public static Setting<bool> PromoteAllResourceAttributes { get; } = SettingTypes.Flag(
        "Otlp:PromoteAllResourceAttributes", false, "Add all resource attributes as labels to every series.");

    public static Setting<string?> IgnoreResourceAttributes { get; } = Attribute(
        "Otlp:IgnoreResourceAttributes", "Resource attribute to exclude when all are promoted.");

    public static Setting<bool> KeepIdentifyingResourceAttributes { get; } = SettingTypes.Flag(
        "Otlp:KeepIdentifyingResourceAttributes", false,
        "Keep the identifying attributes on `target_info`. These are `service.name`, `service.namespace` and `service.instance.id`, from which `job` and " +
        "`instance` are derived.");

    public static Setting<bool> PromoteScopeMetadata { get; } = SettingTypes.Flag(
        "Otlp:PromoteScopeMetadata", false,
        "Add the instrumentation scope as `otel_scope_*` labels. This covers its name, version, schema URL and attributes.");

    public static Setting<bool> ConvertHistogramsToNhcb { get; } = SettingTypes.Flag(
        "Otlp:ConvertHistogramsToNhcb", false,
        "Store explicit-bucket histograms as native histograms. They keep their bounds as custom buckets, instead of becoming one series per bucket.");

    public static Setting<bool> KeepStartTimes { get; } = SettingTypes.Flag(
        "Otlp:KeepStartTimes", false,
        "Write a 0 at the start time of counters and histograms. `rate` and `increase` then count the first data point.");

    public static Setting<bool> KeepCollidingAttributes { get; } = SettingTypes.Flag(
        "Otlp:KeepCollidingAttributes", false,
        "Keep an attribute such as `job` as `exported_job`. By default the resource's label replaces it, as in Prometheus.");

    /// <summary>All these settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        TranslationStrategy, PromoteResourceAttributes, PromoteAllResourceAttributes, IgnoreResourceAttributes, KeepIdentifyingResourceAttributes,
        PromoteScopeMetadata, ConvertHistogramsToNhcb, KeepStartTimes, KeepCollidingAttributes,
    ];

    private static Setting<string?> Attribute(string key, string description) => new(key, "NAME", "an attribute name, or none", "none", description)
    {
        Default = null,
        Parse = (string text, out string? value) =>
        {
            value = text == "none" ? null : text;
            return text.Length > 0;
        },
        IsRepeatable = true,
    };
}
