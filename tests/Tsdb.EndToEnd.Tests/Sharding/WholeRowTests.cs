using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>The fields of a row are written to a shard group, and read from it, together.</summary>
[NonParallelizable]
public sealed class WholeRowTests
{
    private const int Hosts = 16; // so that each group has some

    private static readonly string[] Statements =
    [
        "SELECT * FROM m", "SELECT * FROM m ORDER BY time DESC LIMIT 1", "SELECT last(*) FROM m", "SELECT f0 FROM m WHERE $all",
        "SELECT count(f0) FROM m WHERE $all",
    ];

    [Test]
    public async Task Select_TwoOrTenFields_CallsTheOtherGroupEquallyOften()
    {
        await using var cluster = new ClusterHarness();
        ServerProcess node = await StartTwoGroupsAsync(cluster);

        // A new primary learns the tags of its tables within 10 s. With tables, those reads would be counted too.
        await Task.Delay(TimeSpan.FromSeconds(15));
        Dictionary<string, double> ofTwo = await CountCallsAsync(node, fields: 2);
        Dictionary<string, double> ofTen = await CountCallsAsync(node, fields: 10);

        TestContext.Out.WriteLine(string.Join('\n', Statements.Select(text => $"{text}: {ofTwo[text]} calls for 2 fields, {ofTen[text]} for 10")));
        Assert.That(ofTwo.Values, Is.All.Positive);
        Assert.That(ofTen, Is.EqualTo(ofTwo));
    }

    // Each request is larger than a message to the other group.
    [Test]
    public async Task Count_BesideAWriter_FindsNoHalfRow()
    {
        await using var cluster = new ClusterHarness();
        ServerProcess node = await StartTwoGroupsAsync(cluster);
        await WriteAsync(request: 0);

        for (int request = 1; request <= TestSize.Of(quick: 5, full: 50); request++)
        {
            Task writing = WriteAsync(request);
            do
            {
                const string Halves = "SELECT count(*) AS n FROM m WHERE v IS NULL OR s IS NULL OR big IS NULL OR big % 2 = 0";
                Assert.That(await node.SendAsync($"GET /api/v3/query_sql?db=live&q={Uri.EscapeDataString(Halves)}"), Does.Contain("\"n\":0}"));
            }
            while (!writing.IsCompleted);

            await writing;
        }

        Task WriteAsync(int request) => node.SendAsync("POST /write?db=live&precision=s", Lines(8000, row =>
            $"m,host=h{row % Hosts} v={row},s=\"{row,200}\",big={(1L << 60) + 1}i {OtlpClient.First + (request * 8000) + row}"));
    }

    private static async Task<ServerProcess> StartTwoGroupsAsync(ClusterHarness cluster)
    {
        ServerProcess first = await cluster.StartAsync(1);
        await cluster.StartAsync(2, "--cluster-group", "b");
        await cluster.MoveAsync(1, "rebalance");
        return first;
    }

    private static string Line(int row, int fields) =>
        $"m,host=h{row % Hosts} {string.Join(',', Enumerable.Range(0, fields).Select(field => $"f{field}={row}"))}";

    private static async Task<Dictionary<string, double>> CountCallsAsync(ServerProcess node, int fields)
    {
        await node.SendAsync($"POST /write?db=d{fields}&precision=s", Lines(10 * Hosts, row => $"{Line(row, fields)} {OtlpClient.First + row}"));
        string condition = string.Join(" AND ", Enumerable.Range(0, fields).Select(field => $"f{field} > 5"));
        Dictionary<string, double> calls = [];
        double before = await node.MetricAsync("cluster_calls_total", "\"Read\"");
        foreach (string statement in Statements)
        {
            string query = Uri.EscapeDataString(statement.Replace("$all", condition, StringComparison.Ordinal));
            Assert.That(await node.SendAsync($"GET /query?db=d{fields}&q={query}"), Does.Contain("\"values\""));
            double after = await node.MetricAsync("cluster_calls_total", "\"Read\"");
            calls[statement] = after - before;
            before = after;
        }

        return calls;
    }
}
