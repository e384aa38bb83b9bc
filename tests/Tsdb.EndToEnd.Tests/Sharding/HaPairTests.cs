using System.Globalization;
using System.Text.Json;
using Snappier;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteWrite;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>The replicas of an HA pair write to different nodes of a sharded cluster.</summary>
[NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
public sealed class HaPairTests
{
    private const int OtherGroup = 4;
    private const int Gateway = 5;
    private const int SeriesCount = 16; // so that they span the groups

    private static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    [Test]
    public async Task Write_ReplicasAtDifferentGroups_ShareOneElection()
    {
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, "--write-ha-replica-label", "replica", "--write-ha-failover-timeout", "1s");
        await cluster.StartAsync(OtherGroup, "--cluster-group", "b");
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(1, "move?shards=512-1023&to=b");
        long startMs = NowMs - 100_000;

        // The timestamps decide the result, however long the requests take.
        await WriteAsync(cluster.Servers[OtherGroup], "a", startMs);
        await WriteAsync(cluster.Servers[1], "b", startMs + 1);
        await Eventually.HoldsAsync(
            async () =>
            {
                await WriteAsync(cluster.Servers[1], "b", startMs + 50_000);
                return await ElectedAsync(cluster.Servers[OtherGroup]) == "b";
            },
            Eventually.MaxWait,
            cluster.Describe);
        await WriteAsync(cluster.Servers[OtherGroup], "b", startMs + 50_000);
        await WriteAsync(cluster.Servers[OtherGroup], "a", startMs + 50_001);

        Assert.That(await cluster.Servers[1].NumberAsync("sum(count_over_time(m{replica=''}[1h]))", null), Is.EqualTo(2 * SeriesCount));
        Assert.That(await cluster.Servers[1].NumberAsync("sum(sum_over_time(m[1h]))", null), Is.EqualTo(('a' + 'b') * SeriesCount));
    }

    [Test]
    public async Task Prometheus_ElectedOneKilled_NoDoublingNoResetAndShortGap()
    {
        LongForm.Require();
        ClientProgram.Require("prometheus", "prometheus-node-exporter");
        using var directory = new TemporaryDirectory();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3], "--write-ha-replica-label", "replica");
        await cluster.StartAsync(OtherGroup, "--cluster-group", "b");
        await cluster.StartAsync(Gateway);
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(1, "move?shards=512-1023&to=b");
        ServerProcess reader = cluster.Servers[Gateway];
        int port = PeerProcess.FreePort();
        await using PeerProcess exporter = await PeerProcess.StartAsync(
            ClientProgram.PathOf("prometheus-node-exporter"), port, "/", $"--web.listen-address=127.0.0.1:{port}", "--collector.disable-defaults");
        PeerProcess a = await StartPrometheusAsync(directory, "a", port, reader, "prometheus.WriteRequest");
        await using (a)
        {
            await Eventually.HoldsAsync(async () => await ElectedAsync(reader) == "a", Eventually.MaxWait, () => a.Output);
            await using PeerProcess b = await StartPrometheusAsync(directory, "b", port, cluster.Servers[OtherGroup], "io.prometheus.write.v2.Request");
            await Task.Delay(TimeSpan.FromSeconds(45));
            Assert.That(await ElectedAsync(reader), Is.EqualTo("a"));

            await a.KillAsync();
            await Eventually.HoldsAsync(async () => await ElectedAsync(reader) == "b", Eventually.MaxWait, () => b.Output);

            // The election must outlast its primary, and the return of the old replica.
            await using PeerProcess returned = await StartPrometheusAsync(directory, "a", port, reader, "prometheus.WriteRequest");
            await Task.Delay(TimeSpan.FromSeconds(10));
            await cluster.KillAsync(1);
            await Task.Delay(TimeSpan.FromSeconds(45));
            Assert.That(await ElectedAsync(reader), Is.EqualTo("b"));
            Assert.That(b.Output, Does.Not.Contain("non-recoverable").And.Not.Contain("was not written"));
        }

        const string scrapes = "promhttp_metric_handler_requests_total{code='200'}"; // differs in every scrape of either replica
        JsonElement series = DataOf(await reader.SendAsync($"GET /api/v1/query?query={scrapes}[1h]")).GetProperty("result");
        double[] times = [.. series.EnumerateArray().Single().GetProperty("values").EnumerateArray().Select(sample => sample[0].GetDouble())];
        double[] gaps = [.. times.Zip(times.Skip(1), (first, second) => second - first).Order()];
        double highestSum = await reader.NumberAsync("max_over_time(sum(up)[1h:1s])", null);
        double resets = await reader.NumberAsync("sum(resets(label_replace({__name__=~'.+_total'}, 'name', '$1', '__name__', '(.*)')[1h:1s]))", null);
        await TestContext.Out.WriteLineAsync(string.Create(
            CultureInfo.InvariantCulture, $"{times.Length} samples, {gaps[0]:0.0} to {gaps[^1]:0.0} s apart; highest sum(up) {highestSum}; {resets} resets"));
        Assert.That((highestSum, resets), Is.EqualTo((1.0, 0.0)));
        Assert.That(gaps, Is.All.InRange(3, 45));
        Assert.That(times[^1], Is.GreaterThan((NowMs / 1000) - 30), "the new replica's samples arrive after the primary's failover");
    }

    private static async Task<PeerProcess> StartPrometheusAsync(TemporaryDirectory directory, string replica, int target, ServerProcess server, string message)
    {
        await File.WriteAllTextAsync(directory[$"{replica}.yml"], $$"""
            global:
              scrape_interval: 5s
              external_labels: {cluster: c, replica: {{replica}}}
            scrape_configs:
              - {job_name: node, static_configs: [{targets: ["127.0.0.1:{{target}}"]}]}
            remote_write:
              - {url: "{{await server.ListeningAsync()}}api/v1/write", protobuf_message: {{message}}}
            """);
        int port = PeerProcess.FreePort();
        return await PeerProcess.StartAsync(
            ClientProgram.PathOf("prometheus"), port, "/-/ready",
            $"--config.file={directory[$"{replica}.yml"]}", $"--storage.tsdb.path={directory[replica]}", $"--web.listen-address=127.0.0.1:{port}");
    }

    private static async Task<string?> ElectedAsync(ServerProcess server) =>
        DataOf(await server.SendAsync("GET /api/v1/status/ha")).GetProperty("clusters").EnumerateArray().Select(one => one.GetProperty("elected").GetString())
            .SingleOrDefault();

    private static Task<string> WriteAsync(ServerProcess server, string replica, long timeMs)
    {
        var message = new V1Message();
        for (int i = 0; i < SeriesCount; i++)
        {
            message.Series(timeMs, replica[0], ("__name__", "m"), ("cluster", "c"), ("i", $"{i}"), ("replica", replica));
        }

        return server.SendAsync("POST /api/v1/write", new ByteArrayContent(Snappy.CompressToArray(message.Bytes)));
    }
}
