namespace Tsdb.Ingest.Otlp;

/// <summary>What the label <c>otel_stream</c> of a series names. A stream that finds its series in use moves to a later one of these.</summary>
internal enum Separation : byte
{
    /// <summary>The series has the usual labels.</summary>
    None,

    /// <summary>The machine, so that a process which restarts there continues the series.</summary>
    Machine,

    /// <summary>The whole resource and the scope, for streams of one machine.</summary>
    Sender,
}
