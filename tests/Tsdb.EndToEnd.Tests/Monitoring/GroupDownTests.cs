using System.Diagnostics;
using System.Text.Json.Nodes;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>One of two shard groups is down, and the Raft quorum with it, while the cluster scrapes. Group 1 is the home group.</summary>
[Platform(Exclude = "Win")]
public sealed class GroupDownTests
{
    private const int TargetCount = 8;
    private const int SeriesCount = 20;

    [Test]
    public Task Freeze_HomeGroup_CostsOnlyItsShare() => RunAsync(down: 1, isKilled: false, seconds: 14, minStored: 0.7, maxLatency: TimeSpan.FromSeconds(2));

    [TestCase(1, false)]
    [TestCase(2, true)]
    public Task Outage_OfTwoMinutes_CostsOnlyItsShare(int down, bool isKilled)
    {
        LongForm.Require();
        return RunAsync(down, isKilled, seconds: 120, minStored: 0.99, maxLatency: TimeSpan.FromSeconds(0.5));
    }

    [Test]
    public async Task Freeze_PartialResultsAreTheDefault_RulesFireButResolveNothing()
    {
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver();
        string groups = string.Concat(Enumerable.Range(0, 4).Select(i => $"\n- {{name: g{i}, interval: 1s, rules: [{{alert: A{i}, expr: m_v > 1}}]}}"));
        await File.WriteAllTextAsync(directory["rules.yml"], $"groups:{groups}");
        await File.WriteAllTextAsync(directory["prometheus.yml"], "rule_files: [rules.yml]");
        string[] flags =
        [
            "--prometheus-config", directory["prometheus.yml"], "--webhook-url", receiver.Url, "--webhook-group-wait", "0s", "--query-partial-results", "allow",
        ];
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, flags);
        await cluster.StartAsync(2, [.. flags, "--cluster-group", "2"]);
        await cluster.MoveAsync(1, "rebalance");
        await cluster.StartAsync(3, [.. flags, "--cluster-witness"]);
        ServerProcess healthy = cluster.Servers[1];
        await healthy.SendAsync("POST /write", Lines(value: 2));
        await UntilAsync(() => Count("firing") == 4 * 50);

        await cluster.SignalAsync("STOP", 2);
        await UntilAsync(() => receiver.Alerts.Any(alert => alert.StartsWith("TsdbShardGroupDown", StringComparison.Ordinal)));
        using StringContent later = ShardedCluster.Lines(50, i => $"m_v{{i=\"later{i}\"}} 2");
        (await healthy.Client.PostAsync("/api/v1/import/prometheus", later)).Dispose(); // the group that answers stores its part
        await UntilAsync(() => Enumerable.Range(0, 4).All(i => receiver.Alerts.Any(alert => alert.StartsWith($"A{i} later", StringComparison.Ordinal))));
        await cluster.SignalAsync("CONT", 2);
        await UntilAsync(() => receiver.Alerts.Any(alert => alert is ['T', ..] && alert.EndsWith("resolved", StringComparison.Ordinal)));

        Assert.That(Count("resolved"), Is.Zero);

        int Count(string status) => receiver.Alerts.Where(alert => alert is ['A', ..] && alert.EndsWith(status, StringComparison.Ordinal)).Distinct().Count();

        Task UntilAsync(Func<bool> condition) => Eventually.HoldsAsync(() => Task.FromResult(condition()), Eventually.MaxWait, cluster.Describe);
    }

    [Test]
    public async Task Restart_RulesOfOneNameInTwoGroups_EndOnlyWhatHasRecovered()
    {
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver();
        IEnumerable<string> groups =
            Enumerable.Range(0, 8).Select(i => $"\n- {{name: g{i}, interval: 1s, rules: [{{alert: A, expr: 'm_v{{i=\"{i}\"}} > 1'}}]}}");
        await File.WriteAllTextAsync(directory["rules.yml"], $"groups:{string.Concat(groups)}");
        await File.WriteAllTextAsync(directory["prometheus.yml"], "rule_files: [rules.yml]");
        string[] flags = ["--prometheus-config", directory["prometheus.yml"], "--webhook-url", receiver.Url, "--webhook-group-wait", "0s"];
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, flags);
        await cluster.StartAsync(2, [.. flags, "--cluster-group", "2"]);
        await cluster.MoveAsync(1, "rebalance");
        await WriteAsync(Lines(value: 2));
        await UntilAsync(() => Heard("firing").Count() == 8);
        await cluster.Servers[1].Client.UntilAsync("min(count_over_time(ALERTS[1m])) > 4"); // each node knows the other's alerts by then

        await cluster.KillAsync(2);
        await cluster.StartAsync(2, flags);
        await WriteAsync(ShardedCluster.Lines(7, i => $"m,i={i} v=0"));
        await UntilAsync(() => Heard("resolved").Count() >= 7);

        Assert.That(await cluster.Servers[2].Client.GetStringAsync("/api/v1/alerts"), Does.Not.Match("\"i\":\"[0-6]\""));
        Assert.That(Heard("resolved"), Has.No.Member("A 7 resolved"));
        Assert.That(receiver.Bodies.Where(IsGroupResolved), Is.Empty);
        await WriteAsync(Lines(value: 0));
        await UntilAsync(() => receiver.Bodies.Any(IsGroupResolved));
        Assert.That(receiver.Bodies, Has.None.Contains("end_reason"));

        static bool IsGroupResolved(string body) => JsonNode.Parse(body) is { } json && $"{json["groupLabels"]!["alertname"]} {json["status"]}" == "A resolved";

        IEnumerable<string> Heard(string status) =>
            receiver.Alerts.Where(alert => alert is ['A', ..] && alert.EndsWith(status, StringComparison.Ordinal)).Distinct();

        async Task WriteAsync(StringContent lines)
        {
            string text = await lines.ReadAsStringAsync();
            lines.Dispose();
            await Eventually.HoldsAsync(async () => await cluster.Servers[1].WriteOnceAsync(text) == 204, Eventually.MaxWait, cluster.Describe);
        }

        Task UntilAsync(Func<bool> condition) => Eventually.HoldsAsync(() => Task.FromResult(condition()), Eventually.MaxWait, cluster.Describe);
    }

    private static async Task RunAsync(int down, bool isKilled, int seconds, double minStored, TimeSpan maxLatency)
    {
        using var directory = new TemporaryDirectory();
        using var mock = new MockTargets();
        mock.Body = "# TYPE mock gauge\n" + string.Concat(Enumerable.Range(0, SeriesCount).Select(i => $"mock{{s=\"{i}\"}} 1\n"));
        string targets = string.Join(',', Enumerable.Range(0, TargetCount).Select(i => $"{{targets: ['{mock.Address}'], labels: {{i: {i}}}}}"));
        await File.WriteAllTextAsync(directory["prometheus.yml"], $"scrape_configs: [{{job_name: mock, scrape_interval: 1s, static_configs: [{targets}]}}]");
        string[] flags = ["--prometheus-config", directory["prometheus.yml"], "--alertmanager-url", $"http://{mock.Address}"];
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, flags);
        await cluster.StartAsync(2, [.. flags, "--cluster-group", "2"]);
        await cluster.MoveAsync(1, "rebalance");
        ServerProcess healthy = cluster.Servers[3 - down];
        await healthy.Client.UntilAsync($"count(mock) == {TargetCount * SeriesCount}");
        await healthy.SendAsync("POST /write", Lines(value: 2));

        await (isKilled ? cluster.KillAsync(down) : cluster.SignalAsync("STOP", down));
        DateTimeOffset end = TimeProvider.System.GetUtcNow().AddSeconds(seconds);
        await Task.Delay(TimeSpan.FromSeconds(10));
        List<TimeSpan> latencies = [];
        do
        {
            latencies.Add(await TimeRejectionAsync(healthy, "/write", Lines()));
            latencies.Add(await TimeRejectionAsync(healthy, "/api/v1/import/prometheus", ShardedCluster.Lines(50, i => $"n{{i=\"{i}\"}} 1")));
            latencies.Add(await TimeRejectionAsync(healthy, "/metrics/job/j", ShardedCluster.Lines(50, i => $"p{{i=\"{i}\"}} 1")));
            latencies.Add(await TimeRejectionAsync(healthy, "/api/v1/query", new FormUrlEncodedContent([new("query", "count(mock)")])));
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
        while (TimeProvider.System.GetUtcNow() < end.AddSeconds(1));

        JsonNode counts = (await healthy.Client.DataAsync($"query?partial=allow&query=count_over_time(mock[{seconds}s])&time={end.UtcDateTime:O}"))!["result"]!;
        double stored = counts.AsArray().Average(series => (double)JsonNode.Parse($"{series!["value"]![1]}")!) / seconds;
        await TestContext.Out.WriteLineAsync($"Stored {stored:P2}; slowest of {latencies.Count} rejections took {latencies.Max().TotalMilliseconds:F0} ms.");
        Assert.That(counts.AsArray().DistinctBy(series => $"{series!["metric"]!["i"]}").Count(), Is.EqualTo(TargetCount));
        Assert.That(stored, Is.AtLeast(minStored));
        Assert.That(latencies, Is.All.LessThan(maxLatency));
        Assert.That(await healthy.MetricAsync("prometheus_target_scrapes_sample_unstored_total"), Is.AtLeast(TargetCount * SeriesCount * seconds / 4));
        Assert.That(await healthy.MetricAsync("cluster_group_down", $"group=\"{down}\""), Is.EqualTo(1));
        Assert.That(mock.ListResolved(), Is.Empty);
        await CheckPartialTablesAsync(healthy);

        await (isKilled ? cluster.StartAsync(down) : cluster.SignalAsync("CONT", down));
        await Eventually.HoldsAsync(() => Task.FromResult(mock.ListResolved().Any()), Eventually.MaxWait, cluster.Describe);
        await healthy.SendAsync("POST /write", Lines());
        Assert.That(await healthy.MetricAsync("cluster_group_down"), Is.Zero);
        Assert.That(mock.Notifications, Has.Count.AtLeast(2));
        Assert.That(mock.Notifications.Select(sent => sent.Json), Has.All.Contains($"\"TsdbShardGroupDown\",\"group\":\"{down}\""));
    }

    private static StringContent Lines(int value = 1) => ShardedCluster.Lines(50, i => $"m,i={i} v={value}");

    private static async Task CheckPartialTablesAsync(ServerProcess server)
    {
        const string Query = "db=tsdb&q=SELECT count(v) AS n FROM m WHERE v = 2";
        JsonNode sql = JsonNode.Parse(await server.SendAsync($"GET /api/v3/query_sql?{Query}&partial=allow"))!;
        JsonNode influxQL = JsonNode.Parse(await server.SendAsync($"GET /query?{Query}&partial=allow"))!["results"]![0]!;

        Assert.That((int)sql[0]!["n"]!, Is.InRange(1, 49).And.EqualTo((int)influxQL["series"]![0]!["values"]![0]![1]!));
        Assert.That($"{influxQL["messages"]}", Does.Contain("unavailable"));
        Assert.That((await server.TrySendAsync($"GET /api/v3/query_sql?{Query}")).Status, Is.EqualTo(503));
    }

    private static async Task<TimeSpan> TimeRejectionAsync(ServerProcess server, string path, HttpContent body)
    {
        long start = Stopwatch.GetTimestamp();
        using HttpResponseMessage response = await server.Client.PostAsync(path, body);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That(((int)response.StatusCode, response.Headers.RetryAfter is not null), Is.EqualTo((503, true)), $"{path}: {text}");
        Assert.That(text, Does.Match("Shard group . is unavailable"), path);
        return Stopwatch.GetElapsedTime(start);
    }
}
