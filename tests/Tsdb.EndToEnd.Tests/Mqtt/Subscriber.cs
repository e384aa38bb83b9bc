using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Starts and observes a server that subscribes.</summary>
internal static class Subscriber
{
    public const long FirstMs = 1_700_000_000_000;

    /// <summary>Returns messages of five fields, with their own times.</summary>
    public static IEnumerable<string> Readings(int first, int count) =>
        Enumerable.Range(first, count).Select(i => $$"""{"ts":{{FirstMs + i}},"n":{{i}},"volts":{{220 + (i % 20)}}.5,"amps":{{i % 7}},"on":true,"hz":50}""");

    /// <summary>Starts a server, and waits until it has subscribed.</summary>
    public static Task<ServerProcess> StartAsync(string directory, Broker broker, string[] topics, params string[] arguments) =>
        StartAsync(directory, broker.Url, topics, arguments);

    /// <inheritdoc cref="StartAsync(string, Broker, string[], string[])"/>
    public static async Task<ServerProcess> StartAsync(string directory, string url, string[] topics, params string[] arguments)
    {
        ServerProcess server = await ServerProcess.StartAsync(
            directory, ["--mqtt-broker", url, .. topics.SelectMany(topic => new[] { "--mqtt-topics", topic }), .. arguments]);
        await UntilConnectedAsync(server);
        return server;
    }

    public static async Task<JsonElement> StatusAsync(ServerProcess server) =>
        (await server.Client.GetFromJsonAsync<JsonElement>("/api/v1/status/mqtt")).GetProperty("data");

    public static async Task<long> SumAsync(ServerProcess server, string counter) =>
        (await StatusAsync(server)).GetProperty("patterns").EnumerateArray().Sum(pattern => pattern.GetProperty(counter).GetInt64());

    public static async Task<long> LargeReplaysAsync(ServerProcess server) => (await StatusAsync(server)).GetProperty("largeReplays").GetInt64();

    public static async Task<long> SessionsLostAsync(ServerProcess server) => (await StatusAsync(server)).GetProperty("sessionsLost").GetInt64();

    public static async Task<bool> OmitsRenewalsAsync(ServerProcess server) => (await StatusAsync(server)).GetProperty("omitsRenewals").GetBoolean();

    public static async Task<string[]> SilentFiltersAsync(ServerProcess server) =>
        [.. (await StatusAsync(server)).GetProperty("silentFilters").EnumerateArray().Select(filter => filter.ToString())];

    /// <summary>As the rollback of a volume does, it keeps the identity of <c>blocks/</c>, by which the server would recognize a copy.</summary>
    public static void RollBack(string directory, string snapshot)
    {
        Array.ForEach(Directory.GetFiles(directory, "*", SearchOption.AllDirectories), File.Delete);
        TemporaryDirectory.Copy(snapshot, directory);
    }

    /// <summary>Also uses up the preallocated space of the WAL, which takes the state too. The server must have one shard.</summary>
    public static Task FillDiskAsync(ServerProcess server, SmallDisk disk)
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

    public static Task UntilAsync(ServerProcess server, Func<JsonElement, bool> condition) =>
        Eventually.HoldsAsync(async () => condition(await StatusAsync(server)), Eventually.MaxWait, () => server.Output);

    public static Task UntilConnectedAsync(ServerProcess server) => UntilAsync(server, status => status.GetProperty("connected").GetBoolean());

    public static Task UntilFailsAsync(ServerProcess server, string error) =>
        UntilAsync(server, status => status.TryGetProperty("error", out JsonElement text) && text.ToString().Contains(error, StringComparison.Ordinal));

    /// <summary>Waits until the server has dealt with a number of messages since its start.</summary>
    public static Task UntilHandledAsync(ServerProcess server, int messages) => UntilAsync(
        server,
        status => status.GetProperty("queuedBytes").GetInt64() == 0
            && status.GetProperty("patterns").EnumerateArray().Sum(pattern => pattern.GetProperty("messages").GetInt64()) >= messages);

    public static Task<HttpStatusCode> ReplaceFiltersAsync(ServerProcess server) => CommandAsync(server, "replace_filters");

    public static Task<HttpStatusCode> RenewFiltersAsync(ServerProcess server) => CommandAsync(server, "renew_filters");

    /// <summary>Returns the first value of an InfluxQL query; 0 if it has none, or fails.</summary>
    public static async Task<long> NumberAsync(ServerProcess server, string query)
    {
        using HttpResponseMessage response = await server.Client.GetAsync($"/query?db=home&q={Uri.EscapeDataString(query)}");
        return response.IsSuccessStatusCode
            && (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("results")[0].TryGetProperty("series", out JsonElement series)
            ? series[0].GetProperty("values")[0][1].GetInt64()
            : 0;
    }

    public static Task UntilNumberAsync(ServerProcess server, string query, long atLeast) =>
        Eventually.HoldsAsync(async () => await NumberAsync(server, query) >= atLeast, Eventually.MaxWait, () => server.Output);

    /// <summary>Returns the stored rows as sorted lines, with <c>now</c> for the times of the last hour.</summary>
    public static async Task<string[]> RowsAsync(ServerProcess server)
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

    private static async Task<HttpStatusCode> CommandAsync(ServerProcess server, string command)
    {
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/mqtt/{command}", content: null);
        return response.StatusCode;
    }
}
