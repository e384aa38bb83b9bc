namespace Tsdb.Ingest.Otlp;

/// <summary>The OTLP aggregation temporality. The values match the protocol's.</summary>
internal enum Temporality : byte
{
    Unspecified = 0,

    /// <summary>Each value covers the interval since the previous point.</summary>
    Delta = 1,

    /// <summary>Each value covers the interval since a fixed start time.</summary>
    Cumulative = 2,
}
