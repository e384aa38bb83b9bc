using System.Text.Json;
using Tsdb.Testing.Processes;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>The numeric fields of a row are read from another shard group together.</summary>
[NonParallelizable]
public sealed class WholeRowTests
{
    private const int Hosts = 16; // so that each group has some
    private const int Responses = 500;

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

    [Test]
    public async Task NewestRow_UnderWrites_IsIncompleteNoMoreOftenThanOnOneServer()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await using ServerProcess single = await ServerProcess.StartAsync(cluster.SparePath("single"));

        int alone = await CountIncompleteAsync(single);
        int sharded = await CountIncompleteAsync(await StartTwoGroupsAsync(cluster));

        // Both counts are random. At equal rates, the variance of their difference is their sum.
        TestContext.Out.WriteLine($"Of {Responses} responses, {alone} had an incomplete row on one server, and {sharded} with two groups.");
        Assert.That(sharded - alone, Is.AtMost(3 * Math.Sqrt(sharded + alone)));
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

    private static async Task<int> CountIncompleteAsync(ServerProcess server)
    {
        await server.SendAsync("POST /write?db=live", Lines(Hosts, row => Line(row, fields: 10)));
        Task<int> reading = ReadAsync();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (int row = 0; !reading.IsCompleted && await timer.WaitForNextTickAsync(); row++)
        {
            await server.SendAsync("POST /write?db=live", Lines(1, _ => Line(row, fields: 10)));
        }

        return await reading;

        async Task<int> ReadAsync()
        {
            int incomplete = 0;
            for (int i = 0; i < Responses; i++)
            {
                var response = JsonElement.Parse(await server.SendAsync("GET /query?db=live&q=SELECT * FROM m ORDER BY time DESC LIMIT 1"));
                JsonElement newest = response.GetProperty("results")[0].GetProperty("series")[0].GetProperty("values")[0];
                incomplete += newest.EnumerateArray().Count(cell => cell.ValueKind == JsonValueKind.Number) == 10 ? 0 : 1;
            }

            return incomplete;
        }
    }
}
