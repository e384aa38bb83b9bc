namespace Tsdb.Server.Endpoints.Documentation;

/// <summary>
/// An entry of <c>operations.json</c>, keyed by <c>METHOD /path</c>, or by <c>/path</c> for all methods. Operations that only return 204 need none.
/// </summary>
/// <param name="Data">The schema of <c>data</c>, if the 200 response uses the Prometheus envelope.</param>
/// <param name="Responses">Otherwise a response of <c>components.json</c> for each status.</param>
/// <param name="Errors">The response for errors.</param>
/// <param name="Body">The schema of a JSON request body.</param>
/// <param name="Examples">Parameter examples that override those of <c>examples.json</c>.</param>
/// <param name="Parameters">Additional parameters from <c>components.json</c>.</param>
internal sealed record OperationNotes(
    string? Data = null,
    Dictionary<string, string>? Responses = null,
    string Errors = "Error",
    string? Body = null,
    Dictionary<string, string>? Examples = null,
    string[]? Parameters = null);
