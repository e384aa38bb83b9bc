namespace Tsdb.Server.Endpoints.Documentation;

/// <summary>An entry of <c>operations.json</c>, by <c>METHOD /path</c> or, for all its methods, <c>/path</c>. One that only answers 204 needs none.</summary>
/// <param name="Data">The schema of <c>data</c>, where 200 comes in Prometheus' envelope.</param>
/// <param name="Answers">Otherwise a response of <c>components.json</c> for each status.</param>
/// <param name="Errors">The response for errors.</param>
/// <param name="Body">The schema of a request's body of JSON.</param>
/// <param name="Examples">Examples of parameters, where those of <c>examples.json</c> do not fit.</param>
/// <param name="Parameters">Further parameters, of <c>components.json</c>.</param>
internal sealed record OperationNotes(
    string? Data = null,
    Dictionary<string, string>? Answers = null,
    string Errors = "Error",
    string? Body = null,
    Dictionary<string, string>? Examples = null,
    string[]? Parameters = null);
