using System.Globalization;
using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Charts;

/// <summary>A series of a response. The ends are those of bars, and otherwise the times.</summary>
internal sealed record DrawnSeries(JsonElement Json, long[] Times, long[] Ends, double[] Values)
{
    public string Id => Json.GetProperty("labels").EnumerateArray().Single(pair => pair[0].GetString() == "id")[1].GetString()!;

    public bool Has(string flag) => Json.TryGetProperty(flag, out _);

    public double Figure(string name) => NumberOf(Json.GetProperty("figures").GetProperty(name));

    public static double NumberOf(JsonElement value) => value.ValueKind == JsonValueKind.Number ? value.GetDouble() : double.NaN;
}

/// <summary>Asks for charts in one time range, which excludes its end.</summary>
internal sealed record ChartClient(RunningServer Server, long StartMs, long EndMs, string Zone = "UTC")
{
    public static long Ms(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();

    public Task<Response> SendAsync(string language, string query, params (string, string)[] more) => Server.PostFormAsync(
        "/api/v1/chart",
        [("language", language), ("query", query), ("db", "tsdb"), ("start", Seconds(StartMs)), ("end", Seconds(EndMs)), ("zone", Zone), .. more]);

    public async Task<DrawnSeries[]> SeriesAsync(string language, string query, params (string, string)[] more)
    {
        Response response = await SendAsync(language, query, more);
        Assert.That(response.Status, Is.EqualTo(200), response.Text);
        (long[] times, long[] ends) = ([], []);
        return
        [
            .. response.Data.GetProperty("series").EnumerateArray().Select(series =>
            {
                if (series.TryGetProperty("times", out JsonElement own))
                {
                    times = own.Deserialize<long[]>()!;
                    ends = series.TryGetProperty("ends", out own) ? own.Deserialize<long[]>()! : times;
                }

                double[] values = series.TryGetProperty("values", out own) ? [.. own.EnumerateArray().Select(DrawnSeries.NumberOf)] : [];
                return new DrawnSeries(series, times, ends, values);
            }),
        ];
    }

    private static string Seconds(long ms) => (ms / 1000m).ToString(CultureInfo.InvariantCulture);
}
