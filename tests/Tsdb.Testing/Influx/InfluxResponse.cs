using System.Text.Json;

namespace Tsdb.Testing.Influx;

/// <summary>A JSON response of <c>/query</c>, from this server or from InfluxDB.</summary>
/// <param name="Status">The HTTP status code.</param>
/// <param name="Text">The body.</param>
public sealed record InfluxResponse(int Status, string Text)
{
    /// <summary>True if any statement returned a row.</summary>
    public bool HasRows => Text.Contains("\"values\":[[", StringComparison.Ordinal);

    /// <summary>Posts a query. Without an epoch, times are in RFC 3339.</summary>
    public static async Task<InfluxResponse> OfAsync(HttpClient client, string database, string query, string? epoch = null)
    {
        using var form = new FormUrlEncodedContent([KeyValuePair.Create("q", query)]);
        using HttpResponseMessage response = await client.PostAsync($"/query?db={database}{(epoch is null ? "" : $"&epoch={epoch}")}", form);
        return new InfluxResponse((int)response.StatusCode, (await response.Content.ReadAsStringAsync()).TrimEnd());
    }

    /// <summary>Describes the first difference from the expected response; null if there is none.</summary>
    /// <param name="expected">The response of InfluxDB.</param>
    /// <param name="tolerance">The relative error that floats may have.</param>
    public string? DifferenceFrom(InfluxResponse expected, double tolerance) => Status == expected.Status
        ? new InfluxComparer(tolerance).Difference(JsonElement.Parse(Text), JsonElement.Parse(expected.Text))
        : $"status {Status} instead of {expected.Status}";
}
