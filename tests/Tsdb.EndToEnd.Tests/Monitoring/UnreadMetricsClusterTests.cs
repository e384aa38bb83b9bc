using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>A metric is unread only if no node has read it, and only for the time that all nodes vouch for.</summary>
public sealed class UnreadMetricsClusterTests
{
    private const string Unread = "GET /api/v1/status/unread_metrics";

    [Test]
    public async Task ReadsAtAStandby_Count_AndItsCrashRestartsTheObservation()
    {
        using var directory = new TemporaryDirectory();
        string[] addresses = [$"127.0.0.1:{PeerProcess.FreePort()}", $"127.0.0.1:{PeerProcess.FreePort()}"];
        await using ServerProcess primary = await ServerProcess.StartAsync(directory["1"], "--cluster-listen", addresses[0]);
        string token = DataOf(await primary.SendAsync("POST /api/v1/admin/cluster/token")).GetProperty("token").GetString()!;
        string[] flags = ["--cluster-listen", addresses[1], "--follow", addresses[0], "--cluster-token", token];
        await using ServerProcess standby = await ServerProcess.StartAsync(directory["2"], flags);
        await primary.SendAsync("POST /write", new StringContent("a value=1\nb value=1\nc value=1"));
        await standby.Client.UntilAsync("a");
        await Eventually.HoldsAsync(async () => (await ReadAsync(standby)).Names == "b c", Eventually.MaxWait, () => standby.Output);
        await primary.Client.UntilAsync("b");
        Assert.That((await ReadAsync(primary)).Names, Is.EqualTo("c"));
        Assert.That(await ReadAsync(standby), Is.EqualTo(await ReadAsync(primary)));

        await standby.KillAsync();
        double killed = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() / 1000.0;
        Assert.That(await primary.TrySendAsync(Unread) is (503, var text) && text.Contains(addresses[1], StringComparison.Ordinal));
        await using ServerProcess restarted = await ServerProcess.StartAsync(directory["2"], flags);
        Assert.That((await ReadAsync(primary)).Since, Is.GreaterThanOrEqualTo(killed));
    }

    [Test]
    public async Task ReadsAtEveryMember_Count_AcrossItsRestart_UntilItIsRemoved()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2]);
        await cluster.StartAsync(3, "--cluster-group", "2");
        await cluster.MoveAsync(1, "rebalance");
        await cluster.Servers[1].SendAsync("POST /write", Lines(100, i => $"{"abcde"[i % 5]},i={i},of={"abcde"[i % 5]} value=1"));
        await cluster.Servers[1].Client.UntilAsync("sum(a)");
        await cluster.Servers[2].Client.UntilAsync("count({of='b'})");
        await cluster.Servers[3].SendAsync("GET /federate?match[]=c");
        await cluster.Servers[2].SendAsync("GET /api/v1/export?match[]={i='3'}");
        (string names, double since) = await ReadAsync(cluster.Servers[3]);
        Assert.That(names, Is.EqualTo("e"));

        await cluster.StopAsync(2);
        Assert.That((await cluster.Servers[1].TrySendAsync(Unread)).Status, Is.EqualTo(503));
        await cluster.StartAsync(2);
        await cluster.WaitUntilInSyncAsync();
        Assert.That(await ReadAsync(cluster.Servers[1]), Is.EqualTo((names, since)));

        double removed = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() / 1000.0;
        await cluster.Servers[1].SendAsync($"POST /api/v1/admin/cluster/remove?member={cluster.AddressOf(2)}");
        Assert.That((await ReadAsync(cluster.Servers[1])).Since, Is.GreaterThanOrEqualTo(removed));
    }

    // A node that has just started or left needs a moment.
    private static async Task<(string Names, double Since)> ReadAsync(ServerProcess server)
    {
        (int Status, string Text) response = (0, "");
        await Eventually.HoldsAsync(async () => (response = await server.TrySendAsync(Unread)).Status == 200, TimeSpan.FromMinutes(1), () => response.Text);
        JsonElement data = DataOf(response.Text);
        return (
            string.Join(' ', data.GetProperty("metrics").EnumerateArray().Select(metric => metric.GetProperty("name"))),
            data.GetProperty("observedSince").GetDouble());
    }
}
