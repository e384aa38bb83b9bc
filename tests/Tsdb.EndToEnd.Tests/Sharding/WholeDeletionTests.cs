using System.Text.Json;
using Tsdb.Testing.Processes;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>A statement sees a deletion whole or not at all in each shard group, also on a replica.</summary>
[NonParallelizable]
public sealed class WholeDeletionTests
{
    private const int Hosts = 16; // so that each group has some
    private const int Times = 60;

    [Test]
    public async Task Queries_BesideDeletions_SeeEachWholeInEachGroup()
    {
        await using var cluster = new ClusterHarness();
        ServerProcess first = await cluster.StartAsync(1);
        ServerProcess second = await cluster.StartAsync(2, "--cluster-group", "b");
        ServerProcess replica = await cluster.StartAsync(3, "--cluster-group", "b");
        await cluster.MoveAsync(1, "rebalance");
        await cluster.WaitUntilInSyncAsync();

        // The rows of m and n are in the same groups, since the metric name does not affect the shard.
        await first.SendAsync("POST /write?db=d&precision=s", Lines(2 * Hosts * Times, Line));
        Task deleting = DeleteAsync(first);
        for (bool isLast = false; !isLast;)
        {
            isLast = deleting.IsCompleted;
            foreach (ServerProcess node in (ServerProcess[])[first, second, replica])
            {
                const string sql = "SELECT (SELECT count(a) FROM m) - (SELECT count(b) FROM n) AS difference";
                var rows = JsonElement.Parse(await node.SendAsync($"GET /api/v3/query_sql?db=d&q={Uri.EscapeDataString(sql)}"));
                Assert.That(rows[0].GetProperty("difference").GetInt64(), Is.Zero);
                Assert.That(await node.NumberAsync("sum(count_over_time(m_a[1h])) - sum(count_over_time(n_b[1h]))", OtlpClient.First + Times), Is.Zero);
            }
        }

        await deleting;
        Assert.That(await replica.NumberAsync("sum(count_over_time(n_b[1h]))", OtlpClient.First + Times), Is.EqualTo(Hosts));
    }

    private static string Line(int row) => $"{"mn"[row % 2]},host=h{row / 2 % Hosts} a=1,b=1 {OtlpClient.First + (row / 2 / Hosts)}";

    private static async Task DeleteAsync(ServerProcess node)
    {
        for (int second = 1; second < Times; second++)
        {
            await node.SendAsync($"POST /query?db=d&q={Uri.EscapeDataString($"DELETE FROM m, n WHERE time = {OtlpClient.First + second}s")}");
        }
    }
}
