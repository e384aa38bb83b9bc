namespace Tsdb.Tool.Columnar;

/// <summary>The names of the columns of a Parquet export, which has a row per sample (docs/using/export.md).</summary>
internal static class ExportSchema
{
    /// <summary>The timestamp, in nanoseconds.</summary>
    public const string Time = "time";

    /// <summary>The metric name.</summary>
    public const string Metric = "metric";

    /// <summary>The other labels, as a map.</summary>
    public const string Labels = "labels";

    /// <summary>The value, bit for bit; null for a native histogram.</summary>
    public const string Value = "value";

    /// <summary>A native histogram as in JSON lines; null for other samples.</summary>
    public const string Histogram = "histogram";
}
