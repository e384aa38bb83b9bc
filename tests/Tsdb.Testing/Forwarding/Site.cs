using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.Testing.Forwarding;

/// <summary>The workload of a site, and the status of a server that forwards it.</summary>
public static class Site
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

    /// <summary>Returns the flags of a server that forwards without labels, so that the target's export equals its own.</summary>
    public static string[] Flags(object? url) => ["--forward-url", $"{url}", "--forward-labels", "none"];

    public static async Task<JsonElement> StatusAsync(ITestServer source) =>
        (await source.Client.GetFromJsonAsync<JsonElement>("/api/v1/status/forwarding")).GetProperty("data");

    public static Task UntilAsync(ITestServer source, Func<JsonElement, bool> condition) =>
        Eventually.HoldsAsync(async () => condition(await StatusAsync(source)), Eventually.MaxWait, () => source.Output);

    public static Task UntilSentAsync(ITestServer source) => UntilAsync(source, status => !status.TryGetProperty("oldestUnsentWrite", out _));

    public static Task UntilFailsAsync(ITestServer source, string error) =>
        UntilAsync(source, status => status.TryGetProperty("lastError", out JsonElement text) && text.ToString().Contains(error, StringComparison.Ordinal));

    public static async Task WriteAsync(ITestServer server, string lines, string parameters = "db=plant")
    {
        using var body = new StringContent(lines);
        using HttpResponseMessage response = await server.Client.PostAsync($"/write?precision=ns&{parameters}", body);
        if (response.StatusCode != HttpStatusCode.NoContent)
        {
            throw new HttpRequestException($"The write has the status {response.StatusCode}: {await response.Content.ReadAsStringAsync()}");
        }
    }

    public static async Task WriteEveryKindAsync(ITestServer server, long timeNs, Random random)
    {
        using var statements = new FormUrlEncodedContent([new("q", "CREATE DATABASE shop WITH NAME raw; "
            + "CREATE RETENTION POLICY years ON shop DURATION INF REPLICATION 1 DEFAULT")]);
        (await server.Client.PostAsync("/query", statements)).EnsureSuccessStatusCode();
        await WriteAsync(server, Rounds(timeNs, 3, random) + Oddities(timeNs, random) + Oddities(timeNs, random));
        await WriteAsync(server, $"plain value=-0,tiny=5e-324,huge=1.7976931348623157e308,low=-9223372036854775808i {timeNs}\nold v=1 -1", "");
        await WriteAsync(server, $"a b_c=1 {timeNs}\na_b c=2i {timeNs}\nquery,db=orders,exported_db=x calls=1i {timeNs}", "db=shop");
        await WriteAsync(
            server, $"sp\\ ace\\,,t\\=g=v\\ \\,ü f\\ 1=\"\",both=1 {timeNs}\nsp\\ ace\\,,t\\=g=v\\ \\,ü both=\"s\" {timeNs}", "db=shop&rp=raw");
        await WriteAsync(server, $"prometheus up=1 {timeNs}\nlong text=\"{new string('x', 600_000)}\" {timeNs}", "db=my%20shop&rp=undeclared");
        await WriteAsync(server, $"long other=\"{new string('y', 600_000)}\" {timeNs}", "db=my%20shop&rp=undeclared");
        await WriteAsync(server, $"changes v=1i {timeNs - 86_400_000_000_000}\nchanges v=true {timeNs - 43_200_000_000_000}", $"db=types{timeNs}");
        using var metrics = new StringContent($"scraped{{job=\"a\\nb\"}} 1.5 {timeNs / 1_000_000}\nscraped{{db=\"orders\"}} 2 {timeNs / 1_000_000}\n");
        (await server.Client.PostAsync("/api/v1/import/prometheus", metrics)).EnsureSuccessStatusCode();
    }

    public static long NowNs => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() * 1_000_000_000;

    private static string Histogram(int count) => $$"""{"schema":0,"sum":1.5,"count":{{count}},"positiveSpans":[[0,1]],"positiveCounts":[{{count}}]}""";

    private static string Milliseconds(long timeNs) => string.Join(',', Enumerable.Range(0, 3).Select(i => (timeNs / 1_000_000) + i));
}
