namespace Tsdb.Differential.Tests.Data;

/// <summary>A series that is written to both databases.</summary>
/// <param name="Labels">The labels, including the metric name.</param>
/// <param name="Samples">The samples, in time order.</param>
internal sealed record DataSeries((string Name, string Value)[] Labels, List<(long TimestampMs, double Value)> Samples)
{
    /// <summary>The start of the data, in Unix seconds.</summary>
    public const long StartSeconds = 1_700_000_400;

    /// <summary>The duration of the data: 2 h, which fits in Prometheus' head.</summary>
    public const long DurationSeconds = 7200;

    /// <summary>The staleness marker.</summary>
    public static double Stale { get; } = BitConverter.Int64BitsToDouble(0x7ff0000000000002);
}
