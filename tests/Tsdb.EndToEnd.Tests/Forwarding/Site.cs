using System.Globalization;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Forwarding;

/// <summary>The workload of a site, and the status of a server that forwards it.</summary>
internal static class Site
{
    public const int Devices = 100;
    public const int Fields = 4;
    public const int RoundsPerHour = 360;
    public const long IntervalNs = 10_000_000_000;

    /// <summary>Returns a line of four mixed fields for each device and round.</summary>
    public static string Rounds(long startNs, int count, Random random, int devices = Devices)
    {
        var text = new StringBuilder();
        for (long timeNs = startNs; timeNs < startNs + (count * IntervalNs); timeNs += IntervalNs)
        {
            for (int device = 0; device < devices; device++)
            {
                (double temperature, double pressure) = (Math.Round(20 + (random.NextDouble() * 5), 2), Math.Round(1 + random.NextDouble(), 3));
                text.Append(CultureInfo.InvariantCulture, $"machine,device=d{device:000} temperature={temperature},pressure={pressure},");
                text.Append(CultureInfo.InvariantCulture, $"cycles={(timeNs / IntervalNs % 1_000_000) + device}i,running={random.Next(20) > 0} {timeNs}\n");
            }
        }

        return text.ToString();
    }

    /// <summary>Returns the values that other protocols lose, at times around the given one, some of which overwrite earlier ones.</summary>
    public static string Oddities(long timeNs, Random random) => $$"""
        event,device=d{{random.Next(3)}} text="line {{random.Next()}}\\ \"quoted\"
        second line",id={{random.NextInt64() | (1L << 60)}}i,flags={{ulong.MaxValue - (ulong)random.Next()}}u {{timeNs + random.Next(3)}}
        # TSDB-SAMPLES:{"metric":{"__name__":"latency","job":"a b"},"histograms":[{{Histogram(random.Next(1, 9))}}],"timestamps":[{{timeNs / 1_000_000}}]}
        # TSDB-SAMPLES:{"metric":{"__name__":"ratio_{{timeNs}}"},"values":["NaN","stale","-Infinity"],"timestamps":[{{Milliseconds(timeNs)}}]}

        """;

    /// <summary>Starts a server that forwards without labels, so that the target's export equals its own.</summary>
    public static Task<ServerProcess> StartAsync(string directory, string url, params string[] arguments) =>
        ServerProcess.StartAsync(directory, ["--forward-url", url, "--forward-labels", "none", .. arguments]);

    public static async Task<JsonElement> StatusAsync(ServerProcess source) =>
        (await source.Client.GetFromJsonAsync<JsonElement>("/api/v1/status/forwarding")).GetProperty("data");

    public static Task UntilAsync(ServerProcess source, Func<JsonElement, bool> condition) =>
        Eventually.HoldsAsync(async () => condition(await StatusAsync(source)), Eventually.MaxWait, () => source.Output);

    public static Task UntilSentAsync(ServerProcess source) => UntilAsync(source, status => !status.TryGetProperty("oldestUnsentWrite", out _));

    public static Task UntilFailsAsync(ServerProcess source, string error) =>
        UntilAsync(source, status => status.TryGetProperty("lastError", out JsonElement text) && text.ToString().Contains(error, StringComparison.Ordinal));

    public static async Task WriteAsync(ServerProcess server, string lines, string parameters = "db=plant")
    {
        using var body = new StringContent(lines);
        using HttpResponseMessage response = await server.Client.PostAsync($"/write?precision=ns&{parameters}", body);
        Assert.That((int)response.StatusCode, Is.EqualTo(204), await response.Content.ReadAsStringAsync());
    }

    public static long NowNs => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() * 1_000_000_000;

    private static string Histogram(int count) => $$"""{"schema":0,"sum":1.5,"count":{{count}},"positiveSpans":[[0,1]],"positiveCounts":[{{count}}]}""";

    private static string Milliseconds(long timeNs) => string.Join(',', Enumerable.Range(0, 3).Select(i => (timeNs / 1_000_000) + i));
}
