namespace Tsdb.Model.Metadata;

/// <summary>The type of a metric family. The values are part of the file formats and match the remote write protocol.</summary>
internal enum MetricType : byte
{
    /// <summary>Not specified.</summary>
    Unknown = 0,

    /// <summary>A value that only increases or resets to zero.</summary>
    Counter = 1,

    /// <summary>A value that can increase and decrease.</summary>
    Gauge = 2,

    /// <summary>Counts observations in buckets.</summary>
    Histogram = 3,

    /// <summary>A histogram whose counts can increase and decrease.</summary>
    GaugeHistogram = 4,

    /// <summary>Quantiles computed by the sender.</summary>
    Summary = 5,

    /// <summary>Carries information in its labels; the value is 1.</summary>
    Info = 6,

    /// <summary>One series per state, with the value 1 if the state is active.</summary>
    StateSet = 7,
}
