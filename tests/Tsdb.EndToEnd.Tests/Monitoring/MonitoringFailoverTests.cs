using System.Text.Json.Nodes;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>Kills the server that scrapes and evaluates while an alert fires.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class MonitoringFailoverTests : IDisposable
{
    private const int TargetCount = 12;
    private const int GroupCount = 6;

    private readonly TemporaryDirectory _directory = new();
    private readonly MockTargets _mock = new();

    private string[] Flags =>
    [
        "--prometheus-config", _directory["prometheus.yml"], "--alertmanager-url", $"http://{_mock.Address}", "--rules-catch-up-delay", "1s",
        "--rules-resend-delay", "30s",
    ];

    [SetUp]
    public void WriteConfiguration()
    {
        IEnumerable<string> targets =
            Enumerable.Range(0, TargetCount).Select(i => $"{{targets: ['{_mock.Address}'], labels: {{__metrics_path__: /{i}, i: {i}}}}}");
        File.WriteAllText(_directory["prometheus.yml"], $$"""
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: [rules.yml]
            scrape_configs: [{job_name: mock, static_configs: [{{string.Join(',', targets)}}]}]
            """);
        File.WriteAllLines(_directory["rules.yml"], Enumerable.Range(0, GroupCount).Select(i => $$"""
            - name: g{{i}}
              rules:
              - {record: r{{i}}, expr: "vector(1)"} # nothing is scraped during a gap, so a rule that reads mock keeps it
              - {alert: A{{i}}, expr: "max(max_over_time(mock[1h])) > 0", for: 2s}
            """).Prepend("groups:"));
    }

    public void Dispose()
    {
        _mock.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Kill_SingleServer_AlertsKeepFiringAndTheGapIsFilled()
    {
        string before;
        await using (ServerProcess killed = await ServerProcess.StartAsync(_directory["data"], Flags))
        {
            before = await AwaitFiringAsync(killed);
            await killed.KillAsync();
        }

        await Task.Delay(TimeSpan.FromSeconds(2));
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"], Flags);

        await CheckContinuedAsync(server, before);
    }

    [Test]
    public async Task Kill_PrimaryOfAShardedCluster_EachTargetIsScrapedOnceAndAlertsKeepFiring()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3], Flags);
        await cluster.WaitUntilInSyncAsync();
        string before = await AwaitFiringAsync(cluster.Servers[2]);
        await CheckScrapedOnceAsync(cluster.Servers[3]);

        await cluster.StartAsync(4, [.. Flags, "--cluster-group", "b"]);
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(1, "rebalance");
        await CheckContinuedAsync(cluster.Servers[2], before);
        await CheckScrapedOnceAsync(cluster.Servers[2]);
        Assert.That((await cluster.Servers[4].Client.DataAsync("targets?local=true"))!["activeTargets"]!.AsArray(), Has.Count.LessThan(TargetCount));

        await cluster.KillAsync(1);

        await CheckContinuedAsync(cluster.Servers[4], before);
        await CheckScrapedOnceAsync(cluster.Servers[4]);
    }

    [Test]
    public async Task Resume_ReplacedPrimary_SendsNoAlerts()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3], [.. Flags[..^1], "1s"]);
        await cluster.WaitUntilInSyncAsync();
        await AwaitFiringAsync(cluster.Servers[2]);
        string formerLink = $":{cluster.Servers[1].Client.BaseAddress!.Port}/graph";
        Assert.That(_mock.Notifications.Select(sent => sent.Json), Has.Some.Contains(formerLink));

        await cluster.SignalAsync("STOP", 1);
        await Eventually.HoldsAsync(
            () => Task.FromResult(_mock.Notifications.Any(sent => !sent.Json.Contains(formerLink, StringComparison.Ordinal))),
            Eventually.MaxWait,
            cluster.Describe);
        _mock.Notifications.Clear();
        await cluster.SignalAsync("CONT", 1);
        await cluster.WaitUntilInSyncAsync();

        Assert.That(_mock.Notifications.Select(sent => sent.Json), Has.None.Contains(formerLink));
    }

    // Returns the alerts with the times at which they became active, in whole seconds.
    private static async Task<string> AwaitFiringAsync(ServerProcess server)
    {
        JsonNode[] alerts = [];
        await Eventually.HoldsAsync(
            async () => (alerts = [.. (await server.Client.DataAsync("alerts"))?["alerts"]!.AsArray().Select(alert => alert!) ?? []])
                .Count(alert => $"{alert["state"]}" == "firing") == GroupCount,
            Eventually.MaxWait,
            () => $"Not all alerts fire: {server.Output}");
        await server.Client.UntilAsync($"count(count_over_time(ALERTS{{alertstate='firing'}}[1m]) > 2) == {GroupCount}"); // the state is durable within 1 s
        return string.Join(' ', alerts.Select(alert => $"{alert["labels"]!["alertname"]}@{$"{alert["activeAt"]}"[..19]}").Order(StringComparer.Ordinal));
    }

    private async Task CheckContinuedAsync(ServerProcess server, string before)
    {
        Assert.That(await AwaitFiringAsync(server), Is.EqualTo(before));
        await Task.WhenAll(Enumerable.Range(0, GroupCount).Select(i => server.Client.UntilGaplessAsync($"r{i}")));
        Assert.That(await server.Client.SeriesAsync("count_over_time(ALERTS{alertstate='pending'}[1h]) > 2"), Is.Empty);
        Assert.That(_mock.Notifications, Is.Not.Empty);
        Assert.That(_mock.ListResolved(), Is.Empty);
    }

    private async Task CheckScrapedOnceAsync(ServerProcess server)
    {
        await server.Client.UntilAsync($"count(timestamp(up) > time() - 2) == {TargetCount}");
        Assert.That((await server.Client.DataAsync("targets"))!["activeTargets"]!.AsArray(), Has.Count.EqualTo(TargetCount));
        _mock.Scrapes.Clear();
        DateTimeOffset start = TimeProvider.System.GetUtcNow();
        await Task.Delay(TimeSpan.FromSeconds(6));
        int[] counts = [.. _mock.Scrapes.CountBy(scrape => scrape.Path).Select(target => target.Value)];
        Assert.That(counts, Has.Length.EqualTo(TargetCount).And.All.AtMost((TimeProvider.System.GetUtcNow() - start).TotalSeconds + 2));
    }
}
