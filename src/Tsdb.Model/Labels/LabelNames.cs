namespace Tsdb.Model.Labels;

/// <summary>Reserved label names.</summary>
internal static class LabelNames
{
    /// <summary>The label that holds a series' metric name.</summary>
    public static ReadOnlySpan<byte> MetricNameUtf8 => "__name__"u8;

    /// <summary>The label that holds a series' metric name.</summary>
    public const string MetricName = "__name__";

    /// <summary>The label that holds the upper bound of a classic histogram's bucket.</summary>
    public const string BucketUpperBound = "le";
}
