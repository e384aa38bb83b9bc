using System.Text.RegularExpressions;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The rolling upgrade of docs/operating/cluster.md, from the release in TSDB_OLD_SERVER_DIR, while clients write to every running node.</summary>
[Platform("Linux")]
public sealed class ClusterUpgradeTests
{
    private const int Rows = 100;

    private static readonly TimeSpan MixedVersionTime = TimeSpan.FromSeconds(3);

    private static readonly string[] StatePaths =
    [
        "/query?q=SHOW DATABASES", "/query?q=SHOW RETENTION POLICIES ON d", "/query?q=SHOW FIELD KEYS ON d", "/api/v1/metadata",
        "/api/v1/query_exemplars?query={l='a'}", "/config/v1/rules", "/api/v1/query?query=pushed",
    ];

    private static string OldServer => Environment.GetEnvironmentVariable("TSDB_OLD_SERVER_DIR") is { Length: > 0 } directory
        ? directory
        : throw new IgnoreException("TSDB_OLD_SERVER_DIR does not name the directory of the previous release's server.");

    [Test]
    public async Task RollingUpgrade_UnderLoad_FailsNoWriteAndLosesNothing([Values] bool primaryFirst, [Values(1, 2)] int groups)
    {
        await using var cluster = new ClusterHarness { ProgramDirectory = OldServer };
        List<int> remaining = [1, 2, 3];
        await cluster.StartAsync(remaining, "--rules-api", "true");
        await cluster.WaitUntilInSyncAsync();
        if (groups == 2)
        {
            remaining.AddRange(4, 5, 6);
            await cluster.StartAsync(remaining[3..], "--rules-api", "true", "--cluster-group", "b");
            await cluster.WaitUntilInSyncAsync();
            await cluster.MoveAsync(1, "rebalance");
        }

        await cluster.Servers[1].SendAsync("POST /write?db=d&precision=s", ShardedCluster.Lines(Rows, row => $"row,id={row} v=1,s=\"text\" 1"));
        cluster.ProgramDirectory = null;
        var ledger = new ClusterLedger(seriesCount: 64);
        var clients = new ClusterClients(cluster, ledger, remaining.Count);
        using var stop = new CancellationTokenSource();
        Task writing = clients.RunAsync(stop.Token);
        try
        {
            while (remaining.Count > 0)
            {
                int primary = await cluster.FindPrimaryAsync();
                int next = remaining.OrderBy(server => (server == primary) != primaryFirst).First();
                remaining.Remove(next);
                await ChangeStateAsync(cluster.Servers[next], $"state{next}");
                await Task.Delay(MixedVersionTime);
                await UpgradeAsync(cluster, clients, next);
                TestContext.Out.WriteLine($"Upgraded server {next} while {primary} was the primary: writes paused {clients.LongestPause.TotalSeconds:0.0} s");
            }

            await Eventually.HoldsAsync(() => Task.FromResult(CountGatherings() == groups * (groups - 1)), Eventually.MaxWait, cluster.Describe);
            await clients.WaitForWritesAsync();
        }
        finally
        {
            await stop.CancelAsync();
        }

        await writing;
        TestContext.Out.WriteLine($"{ledger.SampleCount} samples and {ledger.DeletionCount} deletions acknowledged, {clients.Errors.Count} errors");
        Assert.That(clients.Errors, Is.Empty, cluster.Describe);
        await cluster.WaitUntilInSyncAsync();
        foreach ((int number, ServerProcess server) in cluster.Servers)
        {
            Assert.That(await ledger.CompareAsync(server, isFinal: true), Is.Empty, () => $"Server {number}\n{cluster.Describe()}");
            Assert.That(await server.SendAsync("GET /query?db=d&q=SELECT count(v) FROM row WHERE s = 'text'"), Does.Contain($",{Rows}]"));
            foreach (string path in StatePaths)
            {
                string state = await server.SendAsync($"GET {path}");
                Assert.That(cluster.Servers.Keys.Where(step => !state.Contains($"state{step}", StringComparison.Ordinal)), Is.Empty, $"{number}: {path}");
            }
        }

        Assert.That(await cluster.AdminAsync(1, "cluster/verify"), Does.Contain("\"isConsistent\":true"), cluster.Describe);

        int CountGatherings() => Regex.Count(cluster.Describe(), "Moved the strings");
    }

    [Test]
    public async Task SecondGroup_WithMemberOfPreviousRelease_Joins([Values] bool isCreatedByPrevious)
    {
        await using var cluster = new ClusterHarness { ProgramDirectory = isCreatedByPrevious ? OldServer : null };
        await cluster.StartAsync(1);
        cluster.ProgramDirectory = isCreatedByPrevious ? null : OldServer;
        await cluster.StartAsync(2);
        await cluster.WaitUntilInSyncAsync();
        cluster.ProgramDirectory = null;

        await cluster.StartAsync(3, "--cluster-group", "b");

        Assert.That(await cluster.Servers[2].WriteAsync("m v=1 1"), Is.EqualTo(204), cluster.Describe);
    }

    [Test]
    public async Task GroupsOfBothReleases_ShareQueries_AndARemovedNodeLearnsIt()
    {
        await using var cluster = new ClusterHarness { ProgramDirectory = OldServer };
        ServerProcess old = await cluster.StartAsync(1);
        cluster.ProgramDirectory = null;
        ServerProcess current = await cluster.StartAsync(2, "--cluster-group", "b");
        await cluster.MoveAsync(1, "move?shards=896-1023&to=b");
        await old.SendAsync("POST /write", ShardedCluster.Lines(100, i => $"mixed,i={i} value=1"));

        Assert.That(await old.NumberAsync("sum(mixed)", timeSeconds: null), Is.EqualTo(100));
        Assert.That(await current.NumberAsync("sum(mixed)", timeSeconds: null), Is.EqualTo(100));

        await cluster.AdminAsync(1, $"cluster/remove?member={cluster.AddressOf(2)}&accept_loss=true");
        await Eventually.HoldsAsync(
            async () => (await current.TrySendAsync("GET /-/ready")).Text.Contains("taken out of the cluster", StringComparison.Ordinal),
            Eventually.MaxWait,
            cluster.Describe);
    }

    private static async Task ChangeStateAsync(ServerProcess server, string name)
    {
        string family = $"# TYPE {name} counter\n{name}_total{{l=\"a\"}} 1 # {{trace=\"1\"}} 1\n# EOF";
        await server.SendAsync("POST /write?db=d", ShardedCluster.Lines(1, _ => $"typed {name}=\"text\""));
        await server.SendAsync($"POST /query?q=CREATE DATABASE {name}; CREATE RETENTION POLICY {name} ON d DURATION INF REPLICATION 1");
        await server.SendAsync("POST /api/v1/import/prometheus", ShardedCluster.Lines(1, _ => family, "application/openmetrics-text"));
        await server.SendAsync("POST /config/v1/rules/team", new StringContent($"{{name: {name}, rules: [{{alert: Never, expr: missing}}]}}"));
        await server.SendAsync($"PUT /metrics/job/{name}", new StringContent("pushed 1\n"));
    }

    // A node's errors are ignored from SIGTERM until it is ready again; a drained node must still forward writes.
    private static async Task UpgradeAsync(ClusterHarness cluster, ClusterClients clients, int number)
    {
        await cluster.WaitUntilInSyncAsync();
        clients.BeginFault([]);
        await cluster.AdminAsync(number, "cluster/drain");
        await clients.WaitForWritesAsync();
        clients.MarkAffected([number]);
        await cluster.StopAsync(number);
        await cluster.StartAsync(number);
        await Eventually.HoldsAsync(() => cluster.IsReadyAsync(number), TimeSpan.FromMinutes(2), () => $"Server {number} is not ready.\n{cluster.Describe()}");
        clients.EndFault([number]);
    }
}
