using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>The result of an OTLP metrics request.</summary>
/// <param name="WrittenSamples">The number of samples appended, including native histograms.</param>
/// <param name="RejectedPoints">The number of rejected data points.</param>
/// <param name="Message">Which points were rejected first and why; empty if none was.</param>
internal sealed record OtlpReport(long WrittenSamples, long RejectedPoints, string Message)
{
    /// <summary>One series for each cause of a collision between streams, for the server log.</summary>
    internal IReadOnlyList<SeriesError> Collisions { get; init; } = [];
}
