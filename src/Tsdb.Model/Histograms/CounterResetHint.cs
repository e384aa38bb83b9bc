namespace Tsdb.Model.Histograms;

/// <summary>What the writer of a histogram knew of counter resets before it. Part of the file formats and of remote write: values keep their meaning.</summary>
public enum CounterResetHint : byte
{
    /// <summary>Unknown: compare with the previous histogram.</summary>
    Unknown = 0,

    /// <summary>A reset occurred since the previous histogram.</summary>
    Reset = 1,

    /// <summary>No reset occurred.</summary>
    NotReset = 2,

    /// <summary>The histogram is a gauge: resets have no meaning.</summary>
    Gauge = 3,
}
