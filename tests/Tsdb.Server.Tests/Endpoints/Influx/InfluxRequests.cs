using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Sends InfluxQL to a test server.</summary>
internal static class InfluxRequests
{
    /// <summary>Runs statements in the database d, asserts that they succeed, and returns the rows of the last one as JSON; empty for none.</summary>
    public static async Task<string> RowsAsync(this RunningServer server, string query, string database = "d") =>
        RowsOf(await server.PostFormAsync($"/query?db={database}&epoch=s", ("q", query)));

    /// <inheritdoc cref="RowsAsync"/>
    public static string RowsOf(Response response)
    {
        Assert.That((response.Status, response.Text.Contains("\"error\"", StringComparison.Ordinal)), Is.EqualTo((200, false)), response.Text);
        return response.Json.GetProperty("results").EnumerateArray().Last().TryGetProperty("series", out JsonElement series)
            ? string.Concat(series.EnumerateArray().Select(one => one.GetProperty("values").GetRawText()))
            : "";
    }
}
