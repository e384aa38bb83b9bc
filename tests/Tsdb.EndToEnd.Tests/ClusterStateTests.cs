using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>A cluster with 300 MB of metadata, exemplars and dashboards.</summary>
[Platform("Linux")]
public sealed class ClusterStateTests
{
    private const int TenantCount = 20;

    private readonly Random _random = new(1);

    [Test]
    public async Task FailoverAndResync_WithLargeState_PauseWritesBriefly()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.WaitUntilInSyncAsync();
        int primary = await cluster.FindPrimaryAsync();
        for (int tenant = 0; tenant < TenantCount; tenant++)
        {
            await cluster.AdminAsync(primary, $"tenants?name=t{tenant}");
            await FillAsync(cluster.Servers[primary], $"t{tenant}");
        }

        string expected = await ReadAsync(cluster.Servers[primary]);
        await cluster.AdminAsync(primary, "tsdb/snapshot"); // writes the checkpoints
        FileInfo[] files = [.. "SCHEMA METADATA EXEMPLARS".Split().Select(name => new FileInfo(Path.Combine(cluster.DataDirectoryOf(primary), name)))];
        TestContext.Out.WriteLine(string.Join(", ", files.Select(file => $"{file.Name} {file.Length / 1_000_000} MB")));
        Assert.That(files.Sum(file => file.Length), Is.GreaterThan(300_000_000));
        await cluster.WaitUntilInSyncAsync();
        var clients = new ClusterClients(cluster, new ClusterLedger());
        using var stop = new CancellationTokenSource();
        Task writing = clients.RunAsync(stop.Token);
        try
        {
            await MeasureAsync("Failover", () => cluster.KillAsync(primary));
            files[1].Delete();
            await MeasureAsync("Resync", async () =>
            {
                await cluster.StartAsync(primary);
                await cluster.WaitUntilInSyncAsync();
            });
        }
        finally
        {
            await stop.CancelAsync();
        }

        await writing;
        Assert.That(await ReadAsync(cluster.Servers[primary]), Is.EqualTo(expected));
        Assert.That(await cluster.AdminAsync(1, "cluster/verify"), Does.Contain("\"isConsistent\":true"), cluster.Describe);

        async Task MeasureAsync(string name, Func<Task> fault)
        {
            await clients.WaitForWritesAsync();
            clients.BeginFault([]);
            await fault();
            await clients.WaitForWritesAsync();
            TestContext.Out.WriteLine($"{name}: writes paused {clients.LongestPause.TotalSeconds:0.0} s");
            Assert.That(clients.LongestPause, Is.LessThan(TimeSpan.FromSeconds(5)), cluster.Describe);
        }
    }

    private static async Task<string> ReadAsync(ServerProcess server) => string.Concat(
        await Task.WhenAll("metadata query_exemplars?query=e_total dashboards/d0".Split().Select(path => server.SendAsync($"GET /api/v1/{path}", null, "t1"))));

    private string Text(int length) => _random.GetString("abcdefghijklmnopqrstuvwxyz", length); // which the WAL cannot compress

    private async Task FillAsync(ServerProcess server, string tenant)
    {
        const string import = "POST /api/v1/import/prometheus";
        await server.SendAsync(import, ShardedCluster.Lines(1000, i => $"# HELP m{i} {Text(3500)}\n# TYPE m{i} gauge\nm{i} 1"), tenant);
        await server.SendAsync(
            import,
            ShardedCluster.Lines(
                2002,
                i => i switch { 0 => "# TYPE e counter", 2001 => "# EOF", _ => $"e_total{{l=\"{Text(1000)}\"}} 1 # {{trace=\"{Text(100)}\"}} 1" },
                "application/openmetrics-text"),
            tenant);
        for (int i = 0; i < 11; i++)
        {
            string panels = string.Join(',', Enumerable.Range(0, 100).Select(_ =>
                $$"""{"type":"stat","title":"","description":"{{Text(9000)}}","queries":[{"query":"up"}]}"""));
            string dashboard = $$"""{"formatVersion":1,"title":"d","panels":[{{panels}}]}""";
            await server.SendAsync($"PUT /api/v1/dashboards/d{i}", ShardedCluster.Lines(1, _ => dashboard), tenant);
        }
    }
}
