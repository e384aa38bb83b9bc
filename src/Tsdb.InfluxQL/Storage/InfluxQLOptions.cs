namespace Tsdb.InfluxQL;

/// <summary>Options of InfluxQL. The timeout and the limits on memory and syntax are those of PromQL.</summary>
public sealed record InfluxQLOptions
{
    /// <summary>The maximum number of <c>GROUP BY time</c> windows per series; at least 1. Default 1,000,000.</summary>
    public int MaxBuckets { get; init; } = 1_000_000;

    /// <summary>How far before the time range <c>fill(previous)</c> looks for its first value. Default 0, as in InfluxDB.</summary>
    public TimeSpan FillPreviousLookback { get; init; }

    /// <summary>The most rows that are processed at a time, from 1 to 4,096, the default.</summary>
    internal int BatchRows { get; init; } = 4096;

    /// <summary>Checks the ranges of the options.</summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxBuckets, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(FillPreviousLookback, TimeSpan.Zero);
    }
}
