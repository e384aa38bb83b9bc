namespace Tsdb.Benchmarks.Data;

/// <summary>The series shapes used by the benchmarks. <see cref="SeriesColumns"/> generates them.</summary>
public enum SeriesShape
{
    /// <summary>A constant value, every 10 s.</summary>
    Constant,

    /// <summary>A counter that rarely increments, scraped every 15 s with jitter.</summary>
    Sparse,

    /// <summary>A random walk between 0 and 100, truncated to integers, every 10 s, as in the TSBS cpu data set.</summary>
    TsbsInteger,

    /// <summary>A counter that grows by about 10,000 per scrape, every 15 s with jitter.</summary>
    Counter,

    /// <summary>A gauge with 2 decimal places, scraped every 15 s with jitter.</summary>
    Gauge,

    /// <summary>Full-precision doubles, every 10 s with nanosecond jitter.</summary>
    FullPrecision,
}
