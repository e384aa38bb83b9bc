namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Settings for converting OTLP metrics to series, matching those of the Prometheus receiver. Changing them between runs changes the series' names.
/// </summary>
public sealed record OtlpOptions
{
    /// <summary>How names are translated. Default <see cref="OtlpTranslation.UnderscoreEscapingWithSuffixes"/>.</summary>
    public OtlpTranslation Translation { get; init; }

    /// <summary>Attributes of resources that become labels of every series. Default none.</summary>
    public IReadOnlyList<string> PromoteResourceAttributes { get; init; } = [];

    /// <summary>Whether to promote all resource attributes except <see cref="IgnoreResourceAttributes"/>. Default false.</summary>
    public bool PromoteAllResourceAttributes { get; init; }

    /// <summary>The attributes excluded from <see cref="PromoteAllResourceAttributes"/>. Default none.</summary>
    public IReadOnlyList<string> IgnoreResourceAttributes { get; init; } = [];

    /// <summary>
    /// Whether <c>target_info</c> also keeps the service name, namespace and instance id under their original attribute names. Default false.
    /// </summary>
    public bool KeepIdentifyingResourceAttributes { get; init; }

    /// <summary>Whether name, version, schema URL and attributes of the instrumentation scope become labels <c>otel_scope_*</c>. Default false.</summary>
    public bool PromoteScopeMetadata { get; init; }

    /// <summary>Whether explicit histograms become native ones with custom buckets, instead of a series for each bucket. Default false.</summary>
    public bool ConvertHistogramsToNhcb { get; init; }

    /// <summary>Whether counters and histograms get a sample of 0 at their start time, so that their first point is an increase. Default false.</summary>
    public bool KeepStartTimes { get; init; }

    /// <summary>Whether an attribute that a label such as <c>job</c> would replace is kept, with the prefix <c>exported_</c>. Default false.</summary>
    public bool KeepCollidingAttributes { get; init; }

    /// <summary>Translates the name of an attribute.</summary>
    internal byte[] LabelOf(byte[] attribute) =>
        Translation is OtlpTranslation.NoTranslation or OtlpTranslation.NoUtf8EscapingWithSuffixes ? attribute : AttributeNames.Escape(attribute);
}
