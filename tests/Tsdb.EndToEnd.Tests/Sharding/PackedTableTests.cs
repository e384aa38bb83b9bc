using System.Text.Json.Nodes;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>A table of many short series, whose blocks have packs, in a cluster.</summary>
[Platform("Linux")]
public sealed class PackedTableTests
{
    private const string Totals = "GET /api/v3/query_sql?db=d&format=csv&q=SELECT count(*), count(DISTINCT id), sum(n), count(s) FROM m";

    [Test]
    public async Task PackedRows_SurviveAResyncAndAMove()
    {
        await using var cluster = new ClusterHarness();
        ServerProcess first = await cluster.StartAsync(1);
        Assert.That(await WriteAndCompactAsync(cluster, 1), Is.EqualTo(8));
        string expected = await first.SendAsync(Totals);
        Assert.That(expected, Does.Contain("4000,2000,7998000,4000"));

        ServerProcess replica = await cluster.StartAsync(2);
        await cluster.WaitUntilInSyncAsync();
        Assert.That(await replica.SendAsync(Totals), Is.EqualTo(expected));

        await cluster.StartAsync(3, "--cluster-group", "b");
        await cluster.MoveAsync(1, "move?shards=512-1023&to=b");
        await cluster.AdminAsync(1, "tsdb/compact");
        foreach (ServerProcess server in cluster.Servers.Values)
        {
            Assert.That(await server.SendAsync(Totals), Is.EqualTo(expected));
        }

        Assert.That(await cluster.AdminAsync(1, "cluster/verify"), Does.Contain("\"isConsistent\":true"), cluster.Describe);
    }

    /// <summary>Writes two rows of each of 2,000 tag sets, and returns the format version of the compacted block.</summary>
    internal static async Task<int> WriteAndCompactAsync(ClusterHarness cluster, int number)
    {
        await cluster.Servers[number].SendAsync("POST /write?db=d", ShardedCluster.Lines(4000, i => $"m,id={i % 2000} n={i}i,s=\"x\" {i}"));
        await cluster.AdminAsync(number, "tsdb/compact");
        string blocks = Path.Combine(cluster.DataDirectoryOf(number), "blocks");
        string newest = Directory.GetDirectories(blocks).Where(block => !Path.GetFileName(block).StartsWith("tmp-", StringComparison.Ordinal)).Max()!;
        return (int)JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(newest, "meta.json")))!["formatVersion"]!;
    }
}
