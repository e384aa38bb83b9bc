using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Released;

/// <summary>The stopped servers of each release since 0.3.0 upgrade directly, with their rows, rule groups and pushed groups.</summary>
[Platform("Linux")] // has all of 127.0.0.0/8
public sealed class StoppedUpgradeTests
{
    private const int Groups = 8; // enough to reach both shard groups
    private const int Rows = 100;

    private static IEnumerable<ReleasedServer> Recorded =>
        from layout in ReleasedNodes.Layouts
        from archive in Directory.GetFiles(ReleasedServer.Source, $"{layout}.tar.gz", SearchOption.AllDirectories)
        select new ReleasedServer(Directory.GetParent(archive)!.Name, layout);

    [TestCaseSource(nameof(Recorded))]
    public async Task Start_AllServersOfARelease_KeepEverythingAndAcceptChanges(ReleasedServer release)
    {
        await using var nodes = new ReleasedNodes(release);
        release.Unpack(nodes.Path);
        bool converts = release.Version == "0.3.0";

        // The second shard group starts late, so the map still names its old release, and its samples of the groups are missing.
        await Task.WhenAll(nodes.Numbers.Take(2).Select(nodes.StartAsync));
        if (nodes.IsSharded)
        {
            await (converts ? nodes.WaitForLogAsync("keep the format of release 0.3.0") : Task.CompletedTask);
            await nodes.StartAsync(3);
        }

        await (converts ? nodes.WaitForLogAsync("Converted the rule groups and pushed groups") : Task.CompletedTask);
        await CheckAsync(nodes, firstGroup: 1, Rows);

        await DeleteGroupAsync(nodes, 1);
        await WriteRowsAsync(nodes, second: 2, tenant: release.IsAtLeast("0.7.0") ? null : "anonymous"); // earlier releases ignored Mimir's header
        Assert.That((await nodes[1].TrySendAsync("POST /query?db=plant&q=DROP MEASUREMENT valve", tenant: "anonymous")).Status, Is.EqualTo(404));
        await CheckAsync(nodes, firstGroup: 2, 2 * Rows);
        if (release.IsAtLeast("0.7.0"))
        {
            // The database tsdb still has no label, so these rows continue the recorded series.
            await WriteTanksAsync(nodes, second: 2);
            await nodes.WaitForAsync(nodes.Numbers[^1], "GET /api/v1/query?time=1748822410&query=sum(sum_over_time(tank_level{db=''}[1m]))", $"\"{2 * Rows}\"");
        }

        if (nodes.IsSharded)
        {
            await nodes.WaitForLogAsync("Moved the strings of this group's rows from shard group b");
            await CheckAsync(nodes, firstGroup: 2, 2 * Rows);
            await nodes.WaitForAsync(1, "POST /api/v1/admin/cluster/verify", "\"isConsistent\":true");
        }
    }

    /// <summary>Records the servers of <c>TSDB_SERVER_DIR</c> as release <c>TSDB_RELEASE</c>.</summary>
    [TestCaseSource(typeof(ReleasedNodes), nameof(ReleasedNodes.Layouts))]
    [Explicit]
    [Category(DrawnMachines.Off)]
    public async Task RecordServers(string layout)
    {
        string version = Environment.GetEnvironmentVariable("TSDB_RELEASE") ?? throw new InvalidOperationException("Set TSDB_RELEASE to the version.");
        var release = new ReleasedServer(version, layout);
        await using var nodes = new ReleasedNodes(release);
        foreach (int number in nodes.Numbers)
        {
            await nodes.StartAsync(number);
            await nodes.WaitForAsync(number, "GET /-/ready");
        }

        if (nodes.IsSharded)
        {
            await nodes.WaitForAsync(1, "POST /api/v1/admin/cluster/rebalance");
            await Eventually.HoldsAsync(async () => await nodes[1].SharesAsync() is [512, 512], Eventually.MaxWait, nodes.Describe);
        }

        await WriteRowsAsync(nodes, second: 1);
        await WriteTanksAsync(nodes, second: 1);
        for (int group = 0; group < Groups; group++)
        {
            await nodes[1].SendAsync($"PUT /metrics/job/g{group}", new StringContent("pushed 1000\n"));
            await nodes[1].SendAsync($"PUT /metrics/job/g{group}", new StringContent($"pushed {1 << group}\n"));
            await nodes[1].SendAsync("POST /config/v1/rules/team", new StringContent($"{{name: g{group}, rules: [{{alert: Never, expr: missing}}]}}"));
        }

        await DeleteGroupAsync(nodes, 0);
        await CheckAsync(nodes, firstGroup: 1, Rows);
        await Task.WhenAll(nodes.Numbers.Select(number => nodes[number].TerminateAsync()));
        Assert.That(await Task.WhenAll(nodes.Numbers.Select(number => nodes[number].WaitForExitAsync())), Is.All.Zero, nodes.Describe);
        release.Pack(nodes.Path);
    }

    private static async Task WriteRowsAsync(ReleasedNodes nodes, int second, string? tenant = null) => await nodes[1].SendAsync(
        "POST /write?db=plant&precision=s", ShardedCluster.Lines(Rows, row => $"valve,id={row} turns=1i,state=\"open\" {1_748_822_400 + second}"), tenant);

    private static async Task WriteTanksAsync(ReleasedNodes nodes, int second) => await nodes[1].SendAsync(
        "POST /write?db=tsdb&precision=s", ShardedCluster.Lines(Rows, row => $"tank,id={row} level=1 {1_748_822_400 + second}"));

    private static async Task DeleteGroupAsync(ReleasedNodes nodes, int group)
    {
        await nodes[1].SendAsync($"DELETE /metrics/job/g{group}");
        await nodes[1].SendAsync($"DELETE /config/v1/rules/team/g{group}");
    }

    private static async Task CheckAsync(ReleasedNodes nodes, int firstGroup, int rows)
    {
        // Only a group that still exists gets new samples.
        string repeated = $"sum(pushed and timestamp(pushed) > {DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 1})";
        foreach (int number in nodes.Numbers)
        {
            await nodes.WaitForAsync(number, "GET /-/ready");
            await nodes.WaitForAsync(number, $"GET /api/v1/query?query={repeated}", $"\"{(1 << Groups) - (1 << firstGroup)}\"");
            await nodes.WaitForAsync(number, "GET /query?db=plant&q=SELECT sum(turns), count(state) FROM valve", $",{rows},{rows}]");
            string rules = await nodes.WaitForAsync(number, "GET /config/v1/rules");
            IEnumerable<int> all = Enumerable.Range(0, Groups);
            Assert.That(all.Where(group => rules.Contains($"g{group}", StringComparison.Ordinal)), Is.EqualTo(all.Skip(firstGroup)), rules);
        }
    }
}
