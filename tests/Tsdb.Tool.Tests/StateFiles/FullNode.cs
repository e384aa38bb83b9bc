using System.Net.Http.Headers;
using System.Text.Json;
using Tsdb.Storage.Records;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Tool.Tests.StateFiles;

/// <summary>The files of a stopped server that has used every feature, and its answers.</summary>
/// <param name="clusterFlags">The flags that make it a cluster node. Later starts omit them, and so depend on the files.</param>
internal sealed class FullNode(params string[] clusterFlags) : IDisposable
{
    private const long Ns = 1_000_000_000;
    private const string Dashboard =
        """{"formatVersion":1,"title":"Doors","panels":[{"type":"timeseries","title":"Open","queries":[{"query":"door_n"}]}]}""";

    private readonly TemporaryDirectory _root = new();
    private readonly long _now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
    private string? _secret;

    public string Data => _root[Path.Combine("live", "data")];

    /// <summary>The answers of the intact node.</summary>
    public string[] Answers { get; private set; } = [];

    public string[] Files =>
        [.. Directory.GetFiles(Data, "*", SearchOption.AllDirectories).Select(path => Inventory.NameOf(Data, path)).Order(StringComparer.Ordinal)];

    private string Bucket => _root[Path.Combine("live", "bucket")];

    private string[] Flags =>
    [
        "--storage-shard-count", "1", "--storage-retention", "10y", "--storage-tier-url", Bucket, "--rules-api", "--prometheus-config", _root["prometheus.yml"],
        "--storage-scrub-interval", "2s",
    ];

    /// <summary>Runs the server twice. A single server is killed in the end, so that its last writes are only in the WAL.</summary>
    public async Task CreateAsync()
    {
        Directory.CreateDirectory(Bucket);
        await File.WriteAllTextAsync(_root["prometheus.yml"], $$"""
            remote_write:
              - url: http://127.0.0.1:{{PeerProcess.FreePort()}}/
                write_relabel_configs: [{action: drop, regex: '.*'}]
            """);
        await using (ServerProcess first = await ServerProcess.StartAsync(Data, [.. Flags, .. clusterFlags]))
        {
            await UseEveryFeatureAsync(first);
            await StopAsync(first);
        }

        await using ServerProcess second = await StartAsync();
        await SendAsync(second, "/write?db=site", $"door n=16 {(_now - 20) * Ns}");
        await SendAsync(second, "/write?db=yard", $"door n=32,late=true {(_now - 10) * Ns}");
        Answers = await AskAsync(second);
        await (clusterFlags.Length > 0 ? StopAsync(second) : second.KillAsync());
        TemporaryDirectory.Copy(_root["live"], _root["saved"]);
    }

    /// <summary>Puts the intact files back.</summary>
    public void Reset()
    {
        Directory.Delete(_root["live"], recursive: true);
        TemporaryDirectory.Copy(_root["saved"], _root["live"]);
    }

    public Task<ServerProcess> StartAsync() =>
        ServerProcess.StartAsync(Data, [.. Flags, .. clusterFlags.Contains("--cluster-init") ? [] : clusterFlags]); // a primary without a standby needs them

    /// <summary>Returns the status and body of queries that depend on samples, deletions, the catalog, databases and tenants.</summary>
    public Task<string[]> AskAsync(ServerProcess server)
    {
        string sum = $"/api/v1/query?query=sum(sum_over_time(door_n[400d]))&time={_now}";
        string[] statements = ["SELECT * FROM door", "SELECT * FROM year.door", "SELECT late FROM yard..door", "SHOW DATABASES", "SHOW RETENTION POLICIES"];
        return Task.WhenAll(
            [AskOneAsync(sum, null), AskOneAsync(sum, "shop"), .. statements.Select(statement => AskOneAsync($"/query?db=site&q={statement}", null))]);

        async Task<string> AskOneAsync(string path, string? tenant)
        {
            using HttpResponseMessage response = await RequestAsync(server, HttpMethod.Get, path, null, tenant);
            return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
        }
    }

    public static async Task StopAsync(ServerProcess server)
    {
        await server.TerminateAsync();
        Assert.That(await server.WaitForExitAsync(), Is.Zero, server.Output);
    }

    public void Dispose() => _root.Dispose();

    private async Task UseEveryFeatureAsync(ServerProcess server)
    {
        server.AllowFirstToken();
        string token = await SendAsync(server, "/api/v1/admin/tokens?name=boss&allow=read,write,admin,rules");
        _secret = JsonElement.Parse(token).GetProperty("data").GetProperty("secret").GetString();
        await SendAsync(server, "/api/v1/admin/tokens?name=till&allow=write&tenant=shop");
        await SendAsync(server, "/query?q=CREATE DATABASE site; CREATE RETENTION POLICY year ON site DURATION INF REPLICATION 1");
        await SendAsync(server, "/write?db=site", $"door n=1 {(_now - (200 * 86_400)) * Ns}\ndoor n=2,state=\"open\" {(_now - 60) * Ns}");
        await SendAsync(server, "/api/v1/admin/tsdb/compact");
        await SendAsync(server, "/api/v1/admin/tier/sync");
        await SendAsync(server, "/write?db=site&rp=year", $"door n=4 {(_now - 50) * Ns}\ndoor,gone=a n=64 {_now * Ns}\ndoor,gone=b n=128 {_now * Ns}");
        await SendAsync(server, "/write?db=site", $"door n=8 {(_now - 40) * Ns}", tenant: "shop");
        await SendAsync(server, "/api/v1/admin/tsdb/delete_series?match[]={gone='a'}");
        await SendAsync(server, "/api/v1/admin/tsdb/delete_series?match[]={gone='b'}");
        await SendAsync(server, "/api/v1/dashboards/doors", Dashboard, method: HttpMethod.Put);
        await SendAsync(server, "/config/v1/rules/team", "name: none\nrules: [{record: 'no:sum', expr: 'sum(nothing)'}]");
        await SendAsync(server, "/metrics/job/batch", "pushed 1\n");
        await SendAsync(server, "/v1/metrics", $$$"""
            {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"calls","description":"Calls.","sum":{"isMonotonic":true,"aggregationTemporality":2,
            "dataPoints":[{"timeUnixNano":"{{{_now * Ns}}}","asDouble":1,
            "exemplars":[{"timeUnixNano":"{{{_now * Ns}}}","asDouble":1,"traceId":"0123456789abcdef0123456789abcdef"}]}]}}]}]}]}
            """);
        await (clusterFlags.Length > 0 ? SendAsync(server, "/api/v1/admin/cluster/token") : Task.CompletedTask);
    }

    // A node answers 503 until it is elected.
    private async Task<string> SendAsync(ServerProcess server, string path, string body = "", string? tenant = null, HttpMethod? method = null)
    {
        string text = "";
        await Eventually.HoldsAsync(
            async () =>
            {
                using HttpResponseMessage response = await RequestAsync(server, method ?? HttpMethod.Post, path, body, tenant);
                text = await response.Content.ReadAsStringAsync();
                Assert.That((int)response.StatusCode, Is.LessThan(300).Or.EqualTo(503), $"{path}: {text}");
                return response.IsSuccessStatusCode;
            },
            Eventually.MaxWait,
            () => $"{path}: {text}");
        return text;
    }

    private async Task<HttpResponseMessage> RequestAsync(ServerProcess server, HttpMethod method, string path, string? body, string? tenant)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Content = body is null ? null : new StringContent(body, new MediaTypeHeaderValue(body.StartsWith('{') ? "application/json" : "text/plain"));
        request.Headers.Authorization = _secret is null ? null : new AuthenticationHeaderValue("Bearer", _secret);
        if (tenant is not null)
        {
            request.Headers.Add("X-Scope-OrgID", tenant);
        }

        return await server.Client.SendAsync(request);
    }
}
