using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>InfluxQL in clusters of real processes.</summary>
[NonParallelizable]
public sealed class ShardedInfluxQLTests
{
    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.All))]
    public async Task RecordedCases_OverThreeGroups_Match(int batchRows)
    {
        LongForm.Require();
        var cases = new RecordedInfluxCases();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, "--query-batch-rows", $"{batchRows}");
        await cluster.StartAsync(2, "--cluster-group", "b", "--query-batch-rows", $"{batchRows}");
        await cluster.StartAsync(3, "--cluster-group", "c", "--query-batch-rows", $"{batchRows}");
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(1, "rebalance");
        await cases.LoadAsync(cluster.Servers[3].Client);
        int round = 0;

        // Each step of a case goes to another node than the one before.
        string differences = await cases.RunAsync(() => Task.FromResult(cluster.Servers[1 + (++round % 3)].Client));

        Assert.That(differences.Length, Is.Zero, differences);
        long first = await CreateContinuousQueryAsync(cluster.Servers[2]);
        await ExpectWindowsUntilNowAsync(cluster.Servers[3], first);
        Assert.That(await CountRunnersAsync(cluster), Is.EqualTo(1));
    }

    [Test]
    public async Task ContinuousQuery_AfterFailover_LeavesNoGap()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.WaitUntilInSyncAsync();
        int primary = await cluster.FindPrimaryAsync();
        ServerProcess replica = cluster.Servers[1 + (primary % 3)];
        long first = await CreateContinuousQueryAsync(replica);
        await ExpectWindowsUntilNowAsync(replica, first);
        Assert.That(await CountRunnersAsync(cluster), Is.EqualTo(1));

        await cluster.KillAsync(primary);
        await cluster.FindPrimaryAsync();

        await ExpectWindowsUntilNowAsync(replica, first);
    }

    private static long NowSeconds() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    // Writes 10 series for the next 10 min, and returns the first window that the query must compute.
    private static async Task<long> CreateContinuousQueryAsync(ServerProcess server)
    {
        long now = NowSeconds();
        await server.SendAsync("POST /write?db=live&precision=s", ShardedCluster.Lines(6000, i => $"m,host=h{i % 10} f=1 {now + (i / 10)}"));
        string created = await server.SendAsync("POST /query?q=CREATE CONTINUOUS QUERY c ON live BEGIN SELECT sum(f) INTO sums FROM m GROUP BY time(1s) END");
        Assert.That(created, Does.Not.Contain("error"));
        return NowSeconds() + 1;
    }

    private static Task ExpectWindowsUntilNowAsync(ServerProcess server, long first)
    {
        long count = Math.Max(1, NowSeconds() - first);
        string request = $"GET /query?db=live&epoch=s&q=SELECT sum(sum) FROM sums WHERE time >= {first}s AND time < {first + count}s";
        string text = "";
        return Eventually.HoldsAsync(
            async () => (text = (await server.TrySendAsync(request)).Text).Contains($"[[{first},{10 * count}]]", StringComparison.Ordinal),
            Eventually.MaxWait,
            () => $"Expected {count} windows: {text}\n{server.Output}");
    }

    private static async Task<int> CountRunnersAsync(ClusterHarness cluster) =>
        (await Task.WhenAll(cluster.Servers.Values.Select(server => server.SendAsync("GET /metrics"))))
        .Count(metrics => metrics.Contains("continuous_query_runs_total", StringComparison.Ordinal));
}
