namespace Tsdb.Model.Histograms;

/// <summary>Whether a counter reset preceded a histogram. The values are part of the file formats and of remote write, and never change meaning.</summary>
public enum CounterResetHint : byte
{
    /// <summary>Unknown: compare with the previous histogram.</summary>
    Unknown = 0,

    /// <summary>A reset occurred since the previous histogram.</summary>
    Reset = 1,

    /// <summary>No reset occurred.</summary>
    NotReset = 2,

    /// <summary>The histogram is a gauge, so resets do not apply.</summary>
    Gauge = 3,
}
