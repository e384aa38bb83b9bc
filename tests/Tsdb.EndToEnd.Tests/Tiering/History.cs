using System.Globalization;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Tiering;

/// <summary>Two 8-day windows of old samples of every type, and the requests that tests make about them.</summary>
internal static class History
{
    /// <summary>The start of the first window.</summary>
    public const long StartSeconds = 2400 * 8 * DaySeconds;

    public const long DaySeconds = 86_400;

    private const long EndSeconds = StartSeconds + (16 * DaySeconds);

    private static readonly string Range = $"start={StartSeconds}&end={EndSeconds}";

    private static readonly string[] Requests =
    [
        $"/api/v1/query_range?query=sum(sum_over_time(cpu_load[1h]))&step=3600&{Range}",
        $"/api/v1/query?query=sort(sum_over_time(cpu_load[17d])%2Bcount_over_time(cpu_load[17d]))&time={EndSeconds}",
        $"/api/v1/label/host/values?{Range}",
        "/query?db=old&q=SELECT * FROM cpu WHERE host =~ /^h[1-3]$/ GROUP BY host",
        "/query?db=old&q=SELECT last(state), count(big), max(load) FROM cpu GROUP BY host",
    ];

    /// <summary>A query that reads chunks of both windows.</summary>
    public static string ColdQuery => $"GET {Requests[0]}&nocache=1";

    public static async Task<SeaweedProcess> StartStoreAsync() => await SeaweedProcess.TryStartAsync() ?? throw new IgnoreException(SeaweedProcess.Missing);

    public static string[] Flags(this SeaweedProcess store, string prefix = "tier") =>
        ["--storage-tier-url", $"{SeaweedProcess.Bucket}/{prefix}", "--storage-tier-endpoint", store.Endpoint, "--storage-tier-grace", "10s"];

    /// <summary>Writes a line per hour for each host.</summary>
    public static Task WriteAsync(ServerProcess server, int hosts, int firstHour = 0, int hours = 16 * 24, int seed = 0) => server.SendAsync(
        "POST /write?db=old&precision=s",
        ShardedCluster.Lines(hosts * hours, i =>
            $"cpu,host=h{i % hosts} load={(i + seed) * 7919L % 1009},state=\"s{(i + seed) % 7}\",big={(1L << 60) + i}i "
            + $"{StartSeconds + ((firstHour + (i / hosts)) * 3600L)}"));

    /// <summary>Deletes some days of a host, and overwrites a few samples of others.</summary>
    public static async Task ChangeAsync(ServerProcess server, int round)
    {
        await server.SendAsync(
            $"POST /api/v1/admin/tsdb/delete_series?match[]={{host=\"h{round}\"}}&start={StartSeconds + (6 * DaySeconds)}&end={EndSeconds - (5 * DaySeconds)}");
        await WriteAsync(server, hosts: 3, firstHour: round * 100, hours: 5, seed: round);
    }

    public static async Task<string[]> ReadAsync(ServerProcess server) =>
        await Task.WhenAll(Requests.Select(request => server.SendAsync($"GET {request}&nocache=1")));

    public static Task SyncAsync(this ServerProcess server) => server.SendAsync("POST /api/v1/admin/tier/sync");

    /// <summary>Returns a number in the status of the tier.</summary>
    public static async Task<long> TierAsync(this ServerProcess server, string member) =>
        ShardedCluster.DataOf(await server.SendAsync("GET /api/v1/status/tier")).GetProperty(member).GetInt64();

    /// <summary>Returns the sum of the server's own metrics whose line contains a text.</summary>
    public static async Task<double> MetricAsync(this ServerProcess server, string text) => (await server.SendAsync("GET /metrics")).Split('\n')
        .Where(line => !line.StartsWith('#') && line.Contains(text, StringComparison.Ordinal))
        .Sum(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
}
