namespace Tsdb.Ingest.Writing;

/// <summary>Limits on the parts of an OTLP request that cost much more to process than to send. A data point over a limit is rejected.</summary>
internal static class OtlpLimits
{
    /// <summary>The maximum number of attributes per resource, scope or data point: twice the maximum label count of a series.</summary>
    public const int MaxAttributes = 2048;

    /// <summary>The maximum encoded size of those attributes, and of a metric's name and unit. Equal to the longest configurable label value.</summary>
    public const int MaxAttributeBytes = 1 << 20;

    /// <summary>Quantiles of a summary. Each becomes a series.</summary>
    public const int MaxQuantiles = 1000;

    /// <summary>The maximum label bytes built per request byte. A resource is repeated for each point, and a point for each bucket.</summary>
    public const int MaxLabelExpansion = 128;

    /// <summary>The minimum label byte budget of a request, regardless of its size.</summary>
    public const int MinLabelBytes = 256 << 20;

    /// <summary>Stored values (samples, or buckets of native histograms) that follow a late delta. All of them are rewritten at once.</summary>
    public const int MaxValuesAfterDelta = 1_000_000;

    /// <summary>Values of running totals that one request reads and writes.</summary>
    public const int MaxTotalValues = 50_000_000;
}
