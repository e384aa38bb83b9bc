using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The result of an instant query, and whether the response had warnings.</summary>
internal sealed record QueryResponse(JsonElement Result, bool HasWarnings)
{
    /// <summary>The value of the only series; 0 if there is none.</summary>
    public double Number => Result.GetArrayLength() == 0 ? 0 : double.Parse(Result[0].GetProperty("value")[1].GetString()!, CultureInfo.InvariantCulture);

    /// <summary>Runs a query.</summary>
    /// <exception cref="HttpRequestException">The server is unreachable, or responds with an error.</exception>
    public static async Task<QueryResponse> GetAsync(ServerProcess server, string query, double timeSeconds)
    {
        string path = string.Create(CultureInfo.InvariantCulture, $"/api/v1/query?query={Uri.EscapeDataString(query)}&time={timeSeconds:0.000}");
        JsonElement body = JsonElement.Parse(await server.Client.GetStringAsync(path));
        return new(body.GetProperty("data").GetProperty("result"), body.TryGetProperty("warnings", out JsonElement warnings) && warnings.GetArrayLength() > 0);
    }
}
