using Tsdb.Ingest.Otlp;

namespace Tsdb.Server.Configuration;

/// <summary>The OTLP settings. Name and label translation mirrors the <c>otlp</c> section of the Prometheus configuration.</summary>
internal static class OtlpSettings
{
    private const string DefaultListen = "127.0.0.1:4317";

    /// <summary>The gRPC address; HTTP uses the next port.</summary>
    public static Setting<ListenAddress?> Listen { get; } = new(
        "Otlp:Listen", "ADDRESS:PORT", "an IP address, localhost or *, and a port, such as 0.0.0.0:4317, or none", DefaultListen,
        "Where to take OpenTelemetry's metrics over gRPC, and over HTTP on the next port; one that is taken is told and done without. Addresses that " +
        "other machines reach need a token, Anonymous or AllowAnonymous. Over HTTP they are also taken where the server listens anyhow.")
    {
        Default = ListenAddress.TryParse(DefaultListen, out ListenAddress? address) ? address : throw new System.Diagnostics.UnreachableException(),
        Parse = (string text, out ListenAddress? value) =>
        {
            value = null;
            return text == "none" || ListenAddress.TryParse(text, out value);
        },
    };

    /// <summary>The maximum decoded size of a request.</summary>
    public static Setting<long> MaxRequestBytes { get; } = SettingTypes.Size(
        "Otlp:MaxRequestBytes", 32L << 20, 1L << 10, 1L << 30, "Largest request of OpenTelemetry's metrics, decompressed.");

    /// <summary>How names are translated.</summary>
    public static Setting<OtlpTranslation> TranslationStrategy { get; } = SettingTypes.Choice(
        "Otlp:TranslationStrategy", OtlpTranslation.UnderscoreEscapingWithSuffixes,
        "How names become those of series and labels: http.duration in seconds is http_duration_seconds, http_duration, http.duration_seconds or " +
        "http.duration.");

    /// <summary>Resource attributes promoted to labels.</summary>
    public static Setting<string?> PromoteResourceAttributes { get; } = Attribute(
        "Otlp:PromoteResourceAttributes",
        "An attribute of the resource that becomes a label of every series, not of target_info alone, such as deployment.environment.name; may be repeated.");

    /// <summary>Whether all resource attributes are promoted.</summary>
    public static Setting<bool> PromoteAllResourceAttributes { get; } = SettingTypes.Flag(
        "Otlp:PromoteAllResourceAttributes", false, "Whether all attributes of the resource become labels of every series.");

    /// <summary>Resource attributes excluded from promotion.</summary>
    public static Setting<string?> IgnoreResourceAttributes { get; } = Attribute(
        "Otlp:IgnoreResourceAttributes", "An attribute that does not, where all others do; may be repeated.");

    /// <summary>Whether target_info keeps the attributes from which job and instance are derived.</summary>
    public static Setting<bool> KeepIdentifyingResourceAttributes { get; } = SettingTypes.Flag(
        "Otlp:KeepIdentifyingResourceAttributes", false,
        "Whether target_info has service.name, service.namespace and service.instance.id as labels besides job and instance.");

    /// <summary>Whether the scope becomes labels.</summary>
    public static Setting<bool> PromoteScopeMetadata { get; } = SettingTypes.Flag(
        "Otlp:PromoteScopeMetadata", false,
        "Whether name, version, schema URL and attributes of the instrumentation scope become the labels otel_scope_name and so on.");

    /// <summary>Whether explicit-bucket histograms become native histograms.</summary>
    public static Setting<bool> ConvertHistogramsToNhcb { get; } = SettingTypes.Flag(
        "Otlp:ConvertHistogramsToNhcb", false,
        "Whether histograms with explicit bounds become native ones with these bounds, instead of a series for each bucket.");

    /// <summary>Whether a zero sample is stored at each start time.</summary>
    public static Setting<bool> KeepStartTimes { get; } = SettingTypes.Flag(
        "Otlp:KeepStartTimes", false,
        "Whether counters and histograms get a sample of 0 at their start time, so that rate and increase count their first point.");

    /// <summary>All OTLP settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Listen, MaxRequestBytes, TranslationStrategy, PromoteResourceAttributes, PromoteAllResourceAttributes, IgnoreResourceAttributes,
        KeepIdentifyingResourceAttributes, PromoteScopeMetadata, ConvertHistogramsToNhcb, KeepStartTimes,
    ];

    private static Setting<string?> Attribute(string key, string description) => new(key, "NAME", "an attribute's name, or none", "none", description)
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
