using System.CommandLine;
using System.IO.Compression;
using System.Text.Json;
using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen dashboard</c>: loads and refreshes the queries of a file as Grafana does, and prints the latencies.</summary>
internal static class DashboardVerb
{
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(5);

    public static Command Create()
    {
        var queries = new Option<string>("--queries") { Description = "File of queries: kind.name | range | step | PromQL or path", Required = true };
        var to = new Option<string>("--to") { Description = "Server URL (HTTP only)", Required = true };
        var ready = new Option<string>("--ready") { Description = "Path that returns 200 once the server is ready", Required = true };
        var end = new Option<long>("--end") { Description = "The end of the last refresh, Unix seconds; future times are waited for", Required = true };
        var rounds = new Option<int>("--rounds") { Description = "Runs per query, including the first; at least 2", DefaultValueFactory = _ => 11 };
        var advance = new Option<int>("--advance-seconds") { Description = "How much later each refresh ends", DefaultValueFactory = _ => 15 };
        var noCache = new Option<bool>("--no-cache") { Description = "Bypass the server's result cache" };
        var command = new Command("dashboard", "Refresh a dashboard, and print the latency of each query and kind.")
        {
            queries, to, ready, end, rounds, advance, noCache,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            IReadOnlyList<QueryCase> cases = QueryCase.ReadFile(parsed.GetValue(queries)!);
            var server = new Uri(parsed.GetValue(to)!);
            await new ReadinessProbe(server, parsed.GetValue(ready)!).WaitAsync(StartupTimeout, cancellationToken);
            using var client = new QueryClient(server) { AcceptsGzip = true };
            client.Get(parsed.GetValue(ready)!); // VictoriaMetrics closes a connection that has no first request within 5 s
            var times = new DashboardTimes();
            for (int remaining = Math.Max(2, parsed.GetValue(rounds)) - 1; remaining >= 0; remaining--)
            {
                long endSeconds = parsed.GetValue(end) - ((long)remaining * parsed.GetValue(advance));
                TimeSpan early = DateTimeOffset.FromUnixTimeSeconds(endSeconds) - TimeProvider.System.GetUtcNow();
                await Task.Delay(early > TimeSpan.Zero ? early : TimeSpan.Zero, cancellationToken);
                foreach (QueryCase query in cases)
                {
                    TimeSpan elapsed = client.Get(query.PathAndQuery(endSeconds, allowsCache: !parsed.GetValue(noCache)));

                    // Only the last count is reported, and parsing would pause the earlier rounds.
                    times.Add(query.Name, elapsed.TotalMilliseconds, remaining == 0 ? CountResults(client.ResponseBody.ToArray()) : 0);
                }
            }

            Console.Out.WriteLine(string.Join('\n', times.Summarize()));
        });
        return command;
    }

    private static int CountResults(byte[] body)
    {
        using Stream json = body is [0x1F, 0x8B, ..] ? new GZipStream(new MemoryStream(body), CompressionMode.Decompress) : new MemoryStream(body);
        using JsonDocument document = JsonDocument.Parse(json);
        JsonElement data = document.RootElement.GetProperty("data");
        return (data.ValueKind == JsonValueKind.Array ? data : data.GetProperty("result")).GetArrayLength();
    }
}
