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
[Category(DrawnMachines.Off)]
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
        "ruler /config/v1/rules",
        "boss /api/v2/silences",
        "boss /api/v1/query?time=1748826000&query=tank_level{db=\"\"}[1h1s]",
        "boss /query?db=tsdb&q=SELECT * FROM tank",
        "viewer /api/v1/query?time=1748826000&query={__name__=~\"pump.*|valve.*|tank.*\"}[1h1s]",
        "sensor /api/v1/labels",
        .. from writer in Writers
           from path in (string[])
           [
               "/api/v1/query?time=1748826000&query={__name__=~\"pump.*\"}[1h1s]",
               "/api/v1/query?time=1748826000&query=latency_seconds[1h1s]",
               $"/api/v1/query_exemplars?query=latency_seconds&{Range}",
               "/api/v1/metadata",
               "/query?q=SHOW DATABASES",
               $"/query?db={writer}_plant&q=SHOW FIELD KEYS; SHOW RETENTION POLICIES; SHOW CONTINUOUS QUERIES",
               $"/query?db={writer}_plant&q=SELECT * FROM valve; SELECT * FROM century.valve",
               "/api/v1/dashboards/pumps",
               "/api/v1/dashboards/valves",
               "/api/v1/dashboards/turns",
               "/api/v1/dashboards/energy",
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
            server.AllowFirstToken();
            foreach ((string name, string grant) in ((string, string)[])
            [
                ("boss", "read,write,admin"), ("shop", "read,write,admin&tenant=shop"), ("ruler", "read,rules"), ("revoked", "read"),
                ("viewer", "read&db=boss_plant&label=site=süd"), ("sensor", "ingest"), (ReleasedServer.IdleToken, "read"),
            ])
            {
                JsonNode? created = await SendAsync(server, tokens.GetValueOrDefault("boss"), $"POST /api/v1/admin/tokens?name={name}&allow={grant}");
                tokens[name] = (string)created!["data"]!["secret"]!;
            }

            await SendAsync(server, tokens["boss"], "DELETE /api/v1/admin/tokens?name=revoked");
            await SendAsync(server, tokens["boss"], "PUT /api/v1/admin/tenants?name=shop&series=5000&retention=100y");
            await DefineAsync(server, tokens);
            await SendAsync(server, tokens["sensor"], "POST /write?db=tsdb&precision=s", new StringContent($"tank,db=tag level=3 {Start}"));
            await SendAsync(server, tokens[ReleasedServer.IdleToken], "GET /api/v1/labels");
            await WriteAsync(server, tokens, [0, 1, 2, 3]);
            await SendAsync(server, tokens["boss"], "POST /api/v1/admin/tsdb/compact");
            await server.TerminateAsync();
            Assert.That(await server.WaitForExitAsync(), Is.Zero);
        }

        // A backup leaves its time in the directory.
        string tool = Environment.GetEnvironmentVariable("TSDB_TOOL") ?? ReleasedServer.Tool;
        await DotnetCommand.RunAsync(directory.Path, tool, "backup", "data", "earlier");

        var responses = new JsonObject();
        await using (ServerProcess server = await release.StartAsync(directory["data"]))
        {
            // The last samples are in the WAL only. Usage is saved periodically, so wait for that before the kill.
            DateTime before = SaveTime();
            await WriteAsync(server, tokens, [4]);
            await SendAsync(server, tokens["shop"], $"POST /query?db=shop_plant&q=DELETE FROM valve WHERE time = {Start + 60}s");
            await Eventually.HoldsAsync(() => Task.FromResult(SaveTime() > before), Eventually.MaxWait, () => server.Output);
            foreach (string read in Reads)
            {
                (int status, JsonNode? body) = await ReleasedServer.SendAsync(server, tokens[read.Split(' ')[0]], $"GET {read.Split(' ', 2)[1]}");
                responses[read] = new JsonObject { ["status"] = status, ["body"] = status == 200 ? WithoutVolatileMembers(body) : null };
            }

            await server.KillAsync();
        }

        release.Pack(directory["data"]);
        if (role == "single")
        {
            await DotnetCommand.RunAsync(directory.Path, tool, "backup", "data", "backups");
            (release with { Role = ReleasedServer.Backup }).Pack(directory["backups"]);
        }

        await File.WriteAllTextAsync(release.RecordPath, JsonSerializer.Serialize(new { tokens, responses }) + "\n");

        DateTime SaveTime() => File.GetLastWriteTimeUtc(directory["data/USAGE"]);
    }

    private static async Task DefineAsync(ServerProcess server, Dictionary<string, string> tokens)
    {
        const string Rules = "{name: pumps, interval: 1h, rules: [{alert: Burst, expr: pump_pressure > 9, for: 5m}]}";
        await SendAsync(server, tokens["ruler"], "POST /config/v1/rules/plant", new StringContent(Rules));
        const string Silence = """
            {"matchers":[{"name":"site","value":"s.d","isRegex":true}],"endsAt":"2200-01-01T00:00:00Z","createdBy":"ada","comment":"Überholung"}
            """;
        await SendAsync(server, tokens["ruler"], "POST /api/v2/silences", new StringContent(Silence, new MediaTypeHeaderValue("application/json")));
        foreach (string writer in Writers)
        {
            string statements = $"CREATE DATABASE {writer}_plant; CREATE RETENTION POLICY century ON {writer}_plant DURATION 5200w REPLICATION 1; "
                + $"CREATE CONTINUOUS QUERY hourly ON {writer}_plant BEGIN SELECT mean(turns) INTO century.hourly FROM valve GROUP BY time(1h) END";
            await SendAsync(server, tokens[writer], $"POST /query?q={statements}");
            string dashboard = $$"""{"formatVersion":1,"title":"Pumps","panels":[{"type":"stat","title":"{{writer}}","queries":[{"query":"pump_on"}]}]}""";
            await SendAsync(server, tokens[writer], "POST /api/v1/dashboards", new StringContent(dashboard));
            const string Version2 = """{"formatVersion":2,"title":"Valves","panels":[{"type":"gauge","noValue":"off","queries":[{"query":"valve_open"}]}]}""";
            await SendAsync(server, tokens[writer], "POST /api/v1/dashboards", new StringContent(Version2));
            const string Version3 = """
                {"formatVersion":3,"title":"Turns","end":"2025-06-02T01:00:00Z","panels":[{"type":"text","description":"Per valve"},
                {"type":"stat","language":"sql","reduce":"last","steps":50,"queries":[{"query":"SELECT time, turns FROM valve"}]}]}
                """;
            await SendAsync(server, tokens[writer], "POST /api/v1/dashboards", new StringContent(Version3));
            const string Version4 = """{"formatVersion":4,"title":"Energy","panels":[{"type":"timeseries","bars":true,"queries":[{"query":"pump_on"}]}]}""";
            await SendAsync(server, tokens[writer], "POST /api/v1/dashboards", new StringContent(Version4));
        }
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
            string typed = $"valve,db=tag turns={minute}i,serial=900719925474099{minute + 3}i,mask={ulong.MaxValue}u,open=true,by=\"{writer}\" {timeNs}";
            await SendAsync(server, tokens[writer], $"POST /write?db={writer}_plant&rp={(minute == 2 ? "century" : "")}", new StringContent(typed));
        }
    }

    // A cluster member responds with 503 until it has elected itself.
    private static async Task<JsonNode?> SendAsync(ServerProcess server, string? token, string request, HttpContent? content = null)
    {
        await Eventually.HoldsAsync(async () => (await server.Client.GetAsync("/-/ready")).IsSuccessStatusCode, Eventually.MaxWait, () => server.Output);
        (int status, JsonNode? body) = await ReleasedServer.SendAsync(server, token, request, content);
        Assert.That(status, Is.InRange(200, 204), $"{request}: {body}");
        Assert.That($"{body}", Does.Not.Contain("\"error\""), request); // InfluxQL reports errors with status 200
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

    // These change with requests and restarts, or depend on the machine. The first tenant has the rules, whose evaluations write samples.
    [GeneratedRegex(@"\.(lastUsed|usage\.(?!samples$).*|limits\.quer.*)$|\[0\]\.usage$")]
    private static partial Regex VolatilePath();
}
