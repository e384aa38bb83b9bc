namespace Tsdb.Ingest.Otlp;

/// <summary>
/// How OpenTelemetry's metrics become series; the settings are those of Prometheus' receiver. All may change between runs, but then series get other names.
/// </summary>
public sealed record OtlpOptions
{
    /// <summary>How names are translated. Default <see cref="OtlpTranslation.UnderscoreEscapingWithSuffixes"/>.</summary>
    public OtlpTranslation Translation { get; init; }

    /// <summary>Attributes of resources that become labels of every series. Default none.</summary>
    public IReadOnlyList<string> PromoteResourceAttributes { get; init; } = [];

    /// <summary>Whether all attributes of resources do, but for <see cref="IgnoreResourceAttributes"/>. Default false.</summary>
    public bool PromoteAllResourceAttributes { get; init; }

    /// <summary>Those that do not, where all others do. Default none.</summary>
    public IReadOnlyList<string> IgnoreResourceAttributes { get; init; } = [];

    /// <summary>Whether <c>target_info</c> has name, namespace and id of the service also under their own names. Default false.</summary>
    public bool KeepIdentifyingResourceAttributes { get; init; }

    /// <summary>Whether name, version, schema URL and attributes of the instrumentation scope become labels <c>otel_scope_*</c>. Default false.</summary>
    public bool PromoteScopeMetadata { get; init; }

    /// <summary>Whether explicit histograms become native ones with custom buckets, instead of a series for each bucket. Default false.</summary>
    public bool ConvertHistogramsToNhcb { get; init; }

    /// <summary>Whether counters and histograms get a sample of 0 at their start time, so that their first point is an increase. Default false.</summary>
    public bool KeepStartTimes { get; init; }
}
