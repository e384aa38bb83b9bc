using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Testing.Mqtt;

/// <summary>Observes a server that subscribes.</summary>
public static class Subscriber
{
    public const long FirstMs = 1_700_000_000_000;

    /// <summary>Returns messages of five fields, with their own times.</summary>
    public static IEnumerable<string> Readings(int first, int count) =>
        Enumerable.Range(first, count).Select(i => $$"""{"ts":{{FirstMs + i}},"n":{{i}},"volts":{{220 + (i % 20)}}.5,"amps":{{i % 7}},"on":true,"hz":50}""");

    public static string[] Flags(string url, params IEnumerable<string> topics) =>
        ["--mqtt-broker", url, .. topics.SelectMany(topic => new[] { "--mqtt-topics", topic })];

    /// <summary>Returns a starting server once it has subscribed.</summary>
    public static async Task<TServer> ConnectedAsync<TServer>(Task<TServer> starting)
        where TServer : ITestServer
    {
        TServer server = await starting;
        await UntilConnectedAsync(server);
        return server;
    }

    public static async Task<JsonElement> StatusAsync(ITestServer server) =>
        (await server.Client.GetFromJsonAsync<JsonElement>("/api/v1/status/mqtt")).GetProperty("data");

    public static async Task<long> SumAsync(ITestServer server, string counter) =>
        (await StatusAsync(server)).GetProperty("patterns").EnumerateArray().Sum(pattern => pattern.GetProperty(counter).GetInt64());

    public static async Task<long> SessionsLostAsync(ITestServer server) => (await StatusAsync(server)).GetProperty("sessionsLost").GetInt64();

    /// <summary>Also uses up the preallocated space of the WAL, which takes the state too. The server must have one shard.</summary>
    public static Task FillDiskAsync(ITestServer server, SmallDisk disk)
    {
        disk.Fill();
        return Eventually.HoldsAsync(IsWriteRefusedAsync, Eventually.MaxWait, () => server.Output);

        async Task<bool> IsWriteRefusedAsync()
        {
            IEnumerable<string> strings = Enumerable.Range(0, 50).Select(i => $"m v=\"{RandomNumberGenerator.GetHexString(60_000)}\" {i}\n");
            using var lines = new StringContent(string.Concat(strings));
            using HttpResponseMessage response = await server.Client.PostAsync("/write?db=home&precision=s", lines);
            return response.StatusCode == HttpStatusCode.ServiceUnavailable;
        }
    }

    public static Task UntilAsync(ITestServer server, Func<JsonElement, bool> condition) =>
        Eventually.HoldsAsync(async () => condition(await StatusAsync(server)), Eventually.MaxWait, () => server.Output);

    public static Task UntilConnectedAsync(ITestServer server) => UntilAsync(server, status => status.GetProperty("connected").GetBoolean());

    public static Task UntilFailsAsync(ITestServer server, string error) =>
        UntilAsync(server, status => status.TryGetProperty("error", out JsonElement text) && text.ToString().Contains(error, StringComparison.Ordinal));

    /// <summary>Waits until the server has dealt with a number of messages since its start.</summary>
    public static Task UntilHandledAsync(ITestServer server, int messages) => UntilAsync(
        server,
        status => status.GetProperty("queuedBytes").GetInt64() == 0
            && status.GetProperty("patterns").EnumerateArray().Sum(pattern => pattern.GetProperty("messages").GetInt64()) >= messages);

    public static async Task<HttpStatusCode> RenewFiltersAsync(ITestServer server)
    {
        using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/admin/mqtt/renew_filters", content: null);
        return response.StatusCode;
    }

    /// <summary>Returns the first value of an InfluxQL query; 0 if it has none, or fails.</summary>
    public static async Task<long> NumberAsync(ITestServer server, string query)
    {
        using HttpResponseMessage response = await server.Client.GetAsync($"/query?db=home&q={Uri.EscapeDataString(query)}");
        return response.IsSuccessStatusCode
            && (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("results")[0].TryGetProperty("series", out JsonElement series)
            ? series[0].GetProperty("values")[0][1].GetInt64()
            : 0;
    }

    public static Task UntilNumberAsync(ITestServer server, string query, long atLeast) =>
        Eventually.HoldsAsync(async () => await NumberAsync(server, query) >= atLeast, Eventually.MaxWait, () => server.Output);

    /// <summary>Returns the stored rows as sorted lines, with <c>now</c> for the times of the last hour.</summary>
    public static async Task<string[]> RowsAsync(ITestServer server)
    {
        string query = Uri.EscapeDataString("SELECT *::field FROM /.*/ GROUP BY *");
        JsonElement result = (await server.Client.GetFromJsonAsync<JsonElement>($"/query?db=home&epoch=ms&q={query}")).GetProperty("results")[0];
        long nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        IEnumerable<string> lines =
            from series in result.GetProperty("series").EnumerateArray()
            let tags = series.TryGetProperty("tags", out JsonElement all) ? all.EnumerateObject().ToArray() : []
            let key = string.Concat(tags.Where(tag => tag.Value.ToString() != "").Select(tag => $",{tag.Name}={tag.Value}"))
            from row in series.GetProperty("values").EnumerateArray()
            let fields = series.GetProperty("columns").EnumerateArray().Zip(row.EnumerateArray()).Skip(1)
                .Where(cell => cell.Second.ValueKind != JsonValueKind.Null).Select(cell => $"{cell.First}={cell.Second.GetRawText()}")
            select $"{series.GetProperty("name")}{key} {string.Join(',', fields)} {(Math.Abs(nowMs - row[0].GetInt64()) < 3_600_000 ? "now" : row[0])}";
        return [.. lines.Order(StringComparer.Ordinal)];
    }
}
