using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>What became of a request of OpenTelemetry's metrics.</summary>
/// <param name="WrittenSamples">Samples handed to the engine, native histograms among them.</param>
/// <param name="RejectedPoints">Data points refused.</param>
/// <param name="Message">
/// Which points were rejected first and why, and a warning if points were stored in a series that another stream also writes to; empty if neither applies.
/// </param>
public sealed record OtlpReport(long WrittenSamples, long RejectedPoints, string Message)
{
    /// <summary>One series for each cause of a collision between streams, for the server log.</summary>
    internal IReadOnlyList<SeriesError> Collisions { get; init; } = [];
}
