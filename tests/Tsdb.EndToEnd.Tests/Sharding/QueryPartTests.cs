using System.Text.Json;
using Tsdb.Testing.Processes;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>The calls and the admission of the parts that shard groups evaluate for each other.</summary>
[NonParallelizable] // its endless query occupies two cores
public sealed class QueryPartTests
{
    private const int Time = OtlpClient.First;
    private const string Endless = "sum(max_over_time(quantile_over_time(0.5, last_over_time(m[9d])[1d:1s])[1d:1s]))";

    [Test]
    public async Task Parts_ConcurrencyOfOne_ShareACallAndAreListedAndCancelable()
    {
        await using var cluster = new ClusterHarness();
        ServerProcess first = await cluster.StartAsync(1, "--query-max-concurrency", "1");
        ServerProcess second = await cluster.StartAsync(2, "--query-max-concurrency", "1", "--cluster-group", "b");
        await cluster.MoveAsync(1, "rebalance");
        await first.SendAsync("POST /api/v1/import/prometheus", Lines(100, i => $"m{{i=\"{i}\"}} 1 {Time}000"));

        double[] sums = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => (i % 2 == 0 ? first : second).NumberAsync("sum(m) + count(m)", Time)));
        Assert.That(sums, Is.All.EqualTo(200));

        // The early results are small, several messages long, and too large to be sent early.
        Assert.That(await CountCallsAsync("sum(m) + count(m) + max(m) + min(m)", 202), Is.EqualTo(1));
        Assert.That(await CountCallsAsync("min_over_time(sum(m + on (i) m)[4m:40ms])", 200), Is.EqualTo(1));
        Assert.That(await CountCallsAsync("min_over_time(sum(m + on (i) m)[4m:10ms])", 200), Is.EqualTo(2));

        // Tables follow the counts, since the background read of their tags is a call too.
        foreach (string database in (string[])["a", "b"])
        {
            await first.SendAsync($"POST /write?db={database}&precision=s", Lines(100, i => $"scoped,i={i} value=1 {Time}"));
        }

        Assert.That(await second.SendAsync($"GET /api/v1/query?query=sum(scoped)&db=a&time={Time}"), Does.Contain("\"100\""), "Each group applies db.");

        Task<(int Status, string Text)> query = first.TrySendAsync($"GET /api/v1/query?query={Uri.EscapeDataString(Endless)}&time={Time + 200_000}");
        JsonElement active = default;
        await Eventually.HoldsAsync(
            async () => (active = DataOf(await second.SendAsync("GET /api/v1/status/active_queries"))).GetArrayLength() > 0,
            TimeSpan.FromSeconds(30),
            cluster.Describe);
        Assert.That(active[0].GetRawText(), Does.Contain(Endless).And.Contain("coordinator"));

        await second.SendAsync($"DELETE /api/v1/admin/queries?id={active[0].GetProperty("id")}");
        Assert.That((await query).Text, Does.Contain("canceled by an administrator"));

        async Task<double> CountCallsAsync(string text, double expected)
        {
            double before = await first.MetricAsync("cluster_calls_total", "\"Read\"");
            Assert.That(await first.NumberAsync(text, Time + 250), Is.EqualTo(expected));
            return await first.MetricAsync("cluster_calls_total", "\"Read\"") - before;
        }
    }

    [Test]
    public async Task Pages_ConcurrencyOfOne_StayListedAndBlockNoOtherRead()
    {
        const int Series = 40;
        const int SamplesEach = 100_000; // more than the connections can buffer
        await using var cluster = new ClusterHarness();
        ServerProcess first = await cluster.StartAsync(1, "--query-max-concurrency", "1");
        ServerProcess second = await cluster.StartAsync(2, "--query-max-concurrency", "1", "--cluster-group", "b");
        await cluster.MoveAsync(1, "rebalance");
        await first.SendAsync("POST /write?db=d", Lines(100, i => $"rows,i={i} a=1,b=2 {i}"));
        string numbers = string.Join(',', Enumerable.Range(1, SamplesEach));
        for (int i = 0; i < Series; i++)
        {
            string line = $$"""{"metric":{"__name__":"m","i":"{{i}}"},"values":[{{numbers}}],"timestamps":[{{numbers}}]}""";
            await first.SendAsync("POST /api/v1/import", Lines(1, _ => line));
        }

        using HttpResponseMessage stalled = await first.Client.GetAsync("/api/v1/export?match[]=m&lossless=true", HttpCompletionOption.ResponseHeadersRead);
        string[] counts = await Task.WhenAll(
            Enumerable.Range(0, 10).Select(i => (i % 2 == 0 ? first : second).SendAsync("GET /query?db=d&epoch=s&q=SELECT count(a) FROM rows WHERE a < b")));

        Assert.That(counts, Has.All.Contains("[[0,100]]"));
        Assert.That(await second.SendAsync("GET /api/v1/status/active_queries"), Does.Contain("Series of a shard group"));
        string[] lines = (await stalled.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.That(lines.Sum(line => JsonElement.Parse(line).GetProperty("values").GetArrayLength()), Is.EqualTo(Series * SamplesEach));
    }
}
