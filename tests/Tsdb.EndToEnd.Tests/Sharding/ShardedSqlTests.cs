using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>SQL in a cluster of real processes.</summary>
[NonParallelizable]
public sealed class ShardedSqlTests
{
    [Test]
    public async Task RecordedCases_OverThreeGroups_Match()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1);
        await cluster.StartAsync(2, "--cluster-group", "b", "--query-batch-rows", "3");
        await cluster.StartAsync(3, "--cluster-group", "c", "--query-batch-rows", "1");
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(1, "rebalance");
        await RecordedSqlCases.LoadAsync(cluster.Servers[3].Client);

        // Each node coordinates all cases, with one more group compacted than before.
        foreach (ServerProcess server in cluster.Servers.Values)
        {
            Assert.That(await RecordedSqlCases.RunAsync(server.Client), Is.Empty);
            await server.SendAsync("POST /api/v1/admin/tsdb/compact");
        }
    }
}
