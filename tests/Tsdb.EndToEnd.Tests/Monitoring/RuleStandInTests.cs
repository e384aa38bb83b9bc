using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

[Platform(Exclude = "Win")]
public sealed class RuleStandInTests
{
    [Test]
    public async Task GroupIsDown_ItsAlertsAreStillSent_AndPartialDataRaisesNone()
    {
        using var directory = new TemporaryDirectory();
        using var mock = new MockTargets();
        string[] names = [.. Enumerable.Range(10, 16).Select(i => $"Always{i}")];
        await File.WriteAllLinesAsync(directory["rules.yml"],
        [
            "groups:",
            .. names.Select(name =>
                $"- {{name: {name}, interval: 2s, rules: [{{alert: Partial, expr: 'count(m_v) < 50'}}, {{alert: {name}, expr: vector(1)}}]}}"),
        ]);
        await File.WriteAllTextAsync(directory["prometheus.yml"], "rule_files: [rules.yml]");
        string[] flags = ["--prometheus-config", directory["prometheus.yml"], "--alertmanager-url", $"http://{mock.Address}", "--rules-resend-delay", "1s"];
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, flags);
        await cluster.StartAsync(2, [.. flags, "--cluster-group", "2"]);
        await cluster.StartAsync(3, "--cluster-witness"); // a node without a quorum sends no alerts of rules
        await cluster.MoveAsync(1, "rebalance");
        await cluster.Servers[2].SendAsync("POST /write", ShardedCluster.Lines(50, i => $"m,i={i} v=1"));
        await cluster.Servers[2].Client.UntilAsync("count(m_v offset 5s) == 50 unless on () ALERTS{alertname='Partial'}"); // a rule may race with the write

        await cluster.KillAsync(1);
        await Eventually.HoldsAsync(() => Task.FromResult(IsSent("TsdbShardGroupDown", after: 0)), Eventually.MaxWait, cluster.Describe);
        int before = mock.Notifications.Count;

        await Eventually.HoldsAsync(() => Task.FromResult(names.All(name => IsSent(name, before))), Eventually.MaxWait, cluster.Describe);
        Assert.That($"{await cluster.Servers[2].Client.DataAsync("alerts")}", Does.Contain("Always").And.Not.Contain("Partial"));

        bool IsSent(string name, int after) => mock.Notifications.Skip(after).Any(sent => sent.Json.Contains(name, StringComparison.Ordinal));
    }
}
