using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Released;

/// <summary>
/// Records the data directory of the server in <c>TSDB_SERVER_DIR</c> as release <c>TSDB_RELEASE</c>. A release step, not part of a test run.
/// </summary>
[Explicit]
public sealed partial class RecordReleasedServer
{
    private const long Start = 1_748_822_400;
    private const string Range = "start=1748822400&end=1748826000";

    private static readonly string[] Writers = ["boss", "shop"];

    private static readonly string[] Reads =
    [
        "boss /api/v1/admin/tokens",
        "boss /api/v1/admin/tenants",
        "revoked /api/v1/labels",
        "shop /api/v1/admin/tokens",
        .. from writer in Writers
           from path in (string[])
           [
               "/api/v1/query?time=1748826000&query={__name__=~\"pump.*\"}[1h1s]",
               "/api/v1/query?time=1748826000&query=latency_seconds[1h1s]",
               $"/api/v1/query_exemplars?query=latency_seconds&{Range}",
               "/api/v1/metadata",
               "/query?q=SHOW DATABASES",
           ]
           select $"{writer} {path}",
    ];

    [TestCaseSource(typeof(ReleasedServer), nameof(ReleasedServer.Roles))]
    public async Task RecordServer(string role)
    {
        string version = Environment.GetEnvironmentVariable("TSDB_RELEASE") ?? throw new InvalidOperationException("Set TSDB_RELEASE to the version.");
        var release = new ReleasedServer(version, role);
        using var directory = new TemporaryDirectory();
        var tokens = new Dictionary<string, string>();

        // The first run writes blocks, and its clean shutdown saves exemplars and usage.
        await using (ServerProcess server = await release.StartAsync(directory["data"]))
        {
            foreach ((string name, string grant) in ((string, string)[])
                [("boss", "read,write,admin"), ("shop", "read,write&tenant=shop"), ("revoked", "read")])
            {
                JsonNode? created = await SendAsync(server, tokens.GetValueOrDefault("boss"), $"POST /api/v1/admin/tokens?name={name}&allow={grant}");
                tokens[name] = (string)created!["data"]!["secret"]!;
            }

            await SendAsync(server, tokens["boss"], "DELETE /api/v1/admin/tokens?name=revoked");
            await SendAsync(server, tokens["boss"], "PUT /api/v1/admin/tenants?name=shop&series=5000");
            await WriteAsync(server, tokens, [0, 1, 2, 3]);
            await SendAsync(server, tokens["boss"], "POST /api/v1/admin/tsdb/compact");
            await server.TerminateAsync();
            Assert.That(await server.WaitForExitAsync(), Is.Zero);
        }

        var responses = new JsonObject();
        await using (ServerProcess server = await release.StartAsync(directory["data"]))
        {
            // The last samples are in the WAL only. Usage and exemplars are saved periodically, so wait for both before the kill.
            DateTime[] before = SaveTimes();
            await WriteAsync(server, tokens, [4]);
            await Eventually.HoldsAsync(
                () => Task.FromResult(SaveTimes().Zip(before).All(time => time.First > time.Second)), Eventually.MaxWait, () => server.Output);
            foreach (string read in Reads)
            {
                (int status, JsonNode? body) = await ReleasedServer.SendAsync(server, tokens[read.Split(' ')[0]], $"GET {read.Split(' ', 2)[1]}");
                responses[read] = new JsonObject { ["status"] = status, ["body"] = status == 200 ? WithoutVolatileMembers(body) : null };
            }

            await server.KillAsync();
        }

        release.Pack(directory["data"]);
        await File.WriteAllTextAsync(release.RecordPath, JsonSerializer.Serialize(new { tokens, responses }) + "\n");

        DateTime[] SaveTimes() => [File.GetLastWriteTimeUtc(directory["data/USAGE"]), File.GetLastWriteTimeUtc(directory["data/EXEMPLARS"])];
    }

    private static async Task WriteAsync(ServerProcess server, Dictionary<string, string> tokens, int[] minutes)
    {
        foreach (((int number, string writer), int minute) in from writer in Writers.Index() from minute in minutes select (writer, minute))
        {
            long timeNs = (Start + (60 * minute)) * 1_000_000_000;
            string metrics = $$$"""
                {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"latency","unit":"s","description":"Latency at {{{writer}}}.",
                "exponentialHistogram":{"aggregationTemporality":2,"dataPoints":[{"timeUnixNano":"{{{timeNs}}}","count":"{{{minute + number + 4}}}",
                "sum":{{{minute}}}.25,"scale":2,"zeroCount":"1","positive":{"offset":-2,"bucketCounts":["3","0","{{{minute + number}}}"]},
                "exemplars":[{"timeUnixNano":"{{{timeNs}}}","asDouble":0.75,"traceId":"{{{new string('a', 30)}}}{{{number}}}{{{minute}}}"}]}]}}]}]}]}
                """;
            await SendAsync(server, tokens[writer], "POST /v1/metrics", new StringContent(metrics, new MediaTypeHeaderValue("application/json")));
            string line = $"pump,site=süd pressure={number}.{minute}1 {timeNs}";
            await SendAsync(server, tokens[writer], $"POST /write?db={writer}_plant&precision=ns", new StringContent(line));
        }
    }

    // A cluster member responds with 503 until it has elected itself.
    private static async Task<JsonNode?> SendAsync(ServerProcess server, string? token, string request, HttpContent? content = null)
    {
        await Eventually.HoldsAsync(async () => (await server.Client.GetAsync("/-/ready")).IsSuccessStatusCode, Eventually.MaxWait, () => server.Output);
        (int status, JsonNode? body) = await ReleasedServer.SendAsync(server, token, request, content);
        Assert.That(status, Is.InRange(200, 204), $"{request}: {body}");
        return body;
    }

    private static JsonNode? WithoutVolatileMembers(JsonNode? node) => node switch
    {
        JsonArray array => new JsonArray([.. array.Select(WithoutVolatileMembers)]),
        JsonObject members => new JsonObject(members
            .Where(member => !VolatilePath().IsMatch($"{members.GetPath()}.{member.Key}"))
            .Select(member => KeyValuePair.Create(member.Key, WithoutVolatileMembers(member.Value)))),
        _ => node?.DeepClone(),
    };

    // These change with requests and restarts, or depend on the machine.
    [GeneratedRegex(@"\.(lastUsed|usage\.(?!samples$).*|limits\.quer.*)$")]
    private static partial Regex VolatilePath();
}
