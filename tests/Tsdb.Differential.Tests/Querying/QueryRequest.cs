using System.Globalization;

namespace Tsdb.Differential.Tests.Querying;

/// <summary>A query and its evaluation times.</summary>
/// <param name="Query">The expression.</param>
/// <param name="StartSeconds">The first step, or the evaluation time of an instant query.</param>
/// <param name="EndSeconds">The end of a range query.</param>
/// <param name="StepSeconds">The step of a range query; 0 for an instant query.</param>
internal sealed record QueryRequest(string Query, double StartSeconds, double EndSeconds = 0, int StepSeconds = 0)
{
    /// <summary>Sends the query to a server.</summary>
    public async Task<QueryResponse> SendAsync(HttpClient server)
    {
        Dictionary<string, string> form = StepSeconds == 0
            ? new() { ["query"] = Query, ["time"] = Text(StartSeconds) }
            : new() { ["query"] = Query, ["start"] = Text(StartSeconds), ["end"] = Text(EndSeconds), ["step"] = Text(StepSeconds) };
        using var content = new FormUrlEncodedContent(form);
        using HttpResponseMessage response = await server.PostAsync(StepSeconds == 0 ? "/api/v1/query" : "/api/v1/query_range", content);
        return QueryResponse.Parse((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <inheritdoc/>
    public override string ToString() =>
        StepSeconds == 0 ? $"{Query}   at {Text(StartSeconds)}" : $"{Query}   from {Text(StartSeconds)} to {Text(EndSeconds)} step {StepSeconds}";

    private static string Text(double seconds) => seconds.ToString("R", CultureInfo.InvariantCulture);
}
