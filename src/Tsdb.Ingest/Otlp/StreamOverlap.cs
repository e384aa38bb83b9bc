namespace Tsdb.Ingest.Otlp;

/// <summary>How a data point relates to what other streams have written to its series.</summary>
internal enum StreamOverlap
{
    /// <summary>There is no other stream, or it appears to have ended.</summary>
    None,

    /// <summary>Another stream is writing to the series, at other timestamps.</summary>
    Interleaved,

    /// <summary>Another stream has written a sample at this timestamp.</summary>
    SameTimestamp,
}
