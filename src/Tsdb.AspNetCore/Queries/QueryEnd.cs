namespace Tsdb.AspNetCore.Queries;

/// <summary>The outcome of a finished query.</summary>
/// <param name="Query">The query.</param>
/// <param name="Elapsed">The total duration, including queuing and sending the response.</param>
/// <param name="Outcome">ok, or the error type of the API.</param>
/// <param name="Error">The error sent to the client; null on success.</param>
internal sealed record QueryEnd(RunningQuery Query, TimeSpan Elapsed, string Outcome, string? Error);
